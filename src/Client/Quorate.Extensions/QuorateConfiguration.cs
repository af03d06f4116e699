using System.Text.Json;
using Microsoft.Extensions.Configuration;

namespace Quorate.Extensions;

/// <summary>Keys as settings that reload when they change. Under the prefix <c>shop/</c>, the key <c>shop/Mail/Smtp</c> with <c>{ "Port": 25 }</c> is <c>Mail:Smtp:Port</c>.</summary>
public static class QuorateConfiguration
{
    /// <param name="connection">See <see cref="QuorateConnection.Parse"/>.</param>
    /// <param name="optional">Whether the application starts while Quorate is away; the settings then arrive when it is back.</param>
    /// <param name="failed">
    /// Receives why settings could not be loaded; default: standard error. Those loaded last stay, and it is tried again.
    /// </param>
    public static IConfigurationBuilder AddQuorate(this IConfigurationBuilder builder, string connection, string prefix, bool optional = false, Action<Exception>? failed = null)
    {
        var parsed = QuorateConnection.Parse(connection);
        return builder.Add(new Source(() =>
        {
            var http = parsed.CreateHttpClient();
            return new Provider(new QuorateClient(http, parsed.Token), Calls.Folder(prefix), optional, failed, http);
        }));
    }

    /// <summary>Over a client that the caller owns, such as one in memory.</summary>
    public static IConfigurationBuilder AddQuorate(this IConfigurationBuilder builder, QuorateClient client, string prefix, bool optional = false, Action<Exception>? failed = null) =>
        builder.Add(new Source(() => new Provider(client, Calls.Folder(prefix), optional, failed, owned: null)));

    private sealed class Source(Func<Provider> create) : IConfigurationSource
    {
        public IConfigurationProvider Build(IConfigurationBuilder builder) => create();
    }

    private sealed class Provider(QuorateClient client, string prefix, bool optional, Action<Exception>? failed, HttpClient? owned) : ConfigurationProvider, IDisposable
    {
        private readonly CancellationTokenSource _stop = new();
        private readonly ErrorReporter _errors = client.ReporterFor($"Loading the settings under '{prefix}'", failed);

        // One read at a time, so that an older one never replaces a newer one.
        private readonly SemaphoreSlim _reading = new(1);
        private Task? _following;

        public override void Load()
        {
            try
            {
                Calls.Block(ReadAsync);
            }
            catch (Exception error) when (optional && Calls.IsOutage(error))
            {
                _errors.Report(error);
            }

            _following ??= Task.Run(() => client.FollowAsync($"{Routes.WatchKeys}?prefix={Uri.EscapeDataString(prefix)}", _ => ReloadAsync(), _errors, _stop.Token));
        }

        public void Dispose()
        {
            _stop.Cancel();
            owned?.Dispose();
        }

        private static IEnumerable<(string Path, string? Value)> Flatten(string path, JsonElement value) => value.ValueKind switch
        {
            JsonValueKind.Object => value.EnumerateObject().SelectMany(member => Flatten($"{path}:{member.Name}", member.Value)),
            JsonValueKind.Array => value.EnumerateArray().SelectMany((item, place) => Flatten($"{path}:{place}", item)),
            JsonValueKind.Null or JsonValueKind.Undefined => [(path, null)],
            _ => [(path, value.ToString())],
        };

        private async Task ReloadAsync()
        {
            if (await ReadAsync())
            {
                OnReload();
            }
        }

        /// <returns>Whether anything changed.</returns>
        private async Task<bool> ReadAsync()
        {
            await _reading.WaitAsync(_stop.Token);
            try
            {
                var (before, data) = (Data, new Dictionary<string, string?>(StringComparer.OrdinalIgnoreCase));
                var keys = await client.ReadKeysAsync(prefix, _stop.Token);
                foreach (var (path, value) in keys.SelectMany(key => Flatten(key.Key[prefix.Length..].Replace('/', ':'), key.Value ?? default)))
                {
                    data[path.TrimStart(':')] = value;
                }

                Data = data;
                return data.Count != before.Count || !data.All(before.Contains);
            }
            finally
            {
                _reading.Release();
            }
        }
    }
}
