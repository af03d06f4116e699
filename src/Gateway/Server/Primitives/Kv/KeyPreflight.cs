using Microsoft.Extensions.Options;
using Quorate.Server.Platform;
using Quorate.Server.Platform.Permissions;

namespace Quorate.Server.Primitives.Kv;

internal static class KeyPreflight
{
    /// <summary>A command also carries its key, reason and audit record.</summary>
    private const int CommandOverhead = 64 << 10;

    /// <summary>
    /// Reports which of a series of puts would be rejected now: for permissions, size, the state quota, a meter's funds, or a policy in Byzantine mode.
    /// It changes and reserves nothing.
    /// </summary>
    public static Query<KeyPreflightResponse> PreflightKeys(KeyPreflightRequest request, HttpContext context)
    {
        Validate(request);
        var (services, rights) = (context.RequestServices, context.Rights());
        var (member, results) = (services.GetRequiredService<ICommitStrategy>().Member, services.GetRequiredService<ResultViews>());
        var limit = Math.Min(
            services.GetRequiredService<IOptions<GatewayOptions>>().Value.MaxPayloadBytes,
            services.GetRequiredService<ClusterClient>().MaxCommandBytes - CommandOverhead);
        var (growth, charges) = (request.GrowthBytes ?? 0, request.Charges?.ToDictionary() ?? []);
        return Query.Of(
            state => request.Keys.Select(put => ProblemOf(put) is null ? state.ForecastPut(put.Key, put.Size, member, ref growth, charges) : null).ToList(),
            (refusals, calendar) =>
            {
                var obstacles = request.Keys.Zip(refusals, (put, refusal) =>
                    (refusal is null ? ProblemOf(put) : results.ProblemOf(refusal, calendar)) is { } problem
                        ? new KeyObstacle(put.Key, problem.Kind.Code, problem.Detail)
                        : null);
                return new KeyPreflightResponse([.. obstacles.OfType<KeyObstacle>()], limit, growth, charges);
            });

        ProblemResult? ProblemOf(PlannedKey put) =>
            !rights.Allows(AccessAreas.Keys, AccessLevels.Write, put.Key) ? AccessProblems.Forbidden(AccessAreas.Keys, AccessLevels.Write, put.Key)
            : put.Size > limit - """{"value":}""".Length ? new(ApiProblems.PayloadTooLarge, $"The request would have more than {limit} bytes.")
            : null;
    }

    private static void Validate(KeyPreflightRequest request)
    {
        if (request.Keys is not { Count: <= Batch.MaxCommands })
        {
            throw new InvalidArgumentException("keys", $"'keys' must be an array of at most {Batch.MaxCommands} items.");
        }

        foreach (var (index, put) in request.Keys.Index())
        {
            Names.Require($"keys[{index}].key", put?.Key);
            if (put!.Size < 1)
            {
                throw new InvalidArgumentException($"keys[{index}].size", $"'keys[{index}].size' must be at least 1.");
            }
        }
    }
}
