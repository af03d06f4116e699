using Microsoft.AspNetCore.Authentication;
using Microsoft.AspNetCore.Authentication.Cookies;
using Microsoft.AspNetCore.Http.HttpResults;
using Quorate.Gateway.Hosting;
using Quorate.Gateway.Permissions;
using Quorate.Gateway.Records;

namespace Quorate.Gateway.Audit;

/// <summary>Who did what. Where nobody signs in nothing is recorded, for it could not be said who it was.</summary>
internal static class AuditFeature
{
    public static WebApplicationBuilder AddAudit(this WebApplicationBuilder builder)
    {
        builder.Services.AddRoutes(Map);
        if (GatewayConfiguration.AsksWhoItIs(builder.Configuration))
        {
            builder.Services.AddSingleton<AuditReporter>().AddHostedService(provider => provider.GetRequiredService<AuditReporter>());
            builder.Services.AddSingleton<IAuditReporter>(provider => provider.GetRequiredService<AuditReporter>());
            builder.Services.AddSingleton<AuditRecorder>().AddHostedService(provider => provider.GetRequiredService<AuditRecorder>());
            builder.Services.AddSingleton<IRequestEnd, AuditWatch>();
            builder.Services.PostConfigure<CookieAuthenticationOptions>(CookieAuthenticationDefaults.AuthenticationScheme, cookie =>
            {
                cookie.Events.OnSignedIn = context => Note(context.HttpContext, SignedIn.Of(context.Principal), "signIn");
                cookie.Events.OnSigningOut = async context => await Note(context.HttpContext, SignedIn.Of((await context.HttpContext.AuthenticateAsync(context.Scheme.Name)).Principal), "signOut");
            });
        }

        return builder;
    }

    /// <summary>Notes that somebody came or went. Anybody can sign out who never came.</summary>
    private static Task Note(HttpContext context, SignedIn? shown, string operation)
    {
        if (shown is not null)
        {
            context.RequestServices.GetRequiredService<AuditReporter>().Note(AuditContexts.OfSignIn(context, shown, operation), AuditReporter.Done, null);
        }

        return Task.CompletedTask;
    }

    private static void Map(IEndpointRouteBuilder routes)
    {
        var audit = routes.MapGroup("")
            .WithTag("Audit", "The tamper-evident log of administrative actions, sign-ins and denied requests.")
            .Needs(AccessAreas.Audit);
        audit.MapOperation(HttpMethods.Get, Routes.Audit, ListAudit, ApiProblems.InvalidArgument, RecordReader.Unavailable);
        audit.MapOperation(HttpMethods.Get, Routes.AuditExport, ExportAudit, ApiProblems.InvalidArgument, RecordReader.Unavailable).Exports();
        audit.MapOperation(HttpMethods.Get, Routes.AuditVerification, VerifyAudit);
    }

    /// <summary>
    /// Lists this gateway's audit log, newest first: every change with its log index, denied requests, sign-ins and full exports. Values are never recorded.
    /// With <c>from</c>, entries older than the gateway's audit files are read from the archive and have negative ids. Works without a quorum.
    /// </summary>
    private static async Task<Ok<Page<AuditEntry>>> ListAudit(
        PageQuery page, AuditQuery query, RecordReader archive, RegionSet regions, IServiceProvider services, CancellationToken cancel)
    {
        var own = RecordReader.IsCursor(page.Cursor)
            ? null
            : page.Cut([.. Find(services, query, page.AfterNumber ?? long.MaxValue).Take(page.Limit + 1)], entry => entry, entry => Cursor.Of(entry.Id));
        if (own is not null && (own.NextCursor is not null || query is { From: null, To: null } || !archive.IsEnabled))
        {
            return TypedResults.Ok(own);
        }

        // On a page of its own, so that the files can be read while the database is away.
        return TypedResults.Ok(own is { Items.Count: > 0 }
            ? own with { NextCursor = RecordReader.CursorBefore(own.Items.Min(entry => entry.At)) }
            : await archive.PageAsync<AuditEntry>(new(RecordKinds.Audit, regions.First.Id, query.From, query.To), page, query.Matches, cancel));
    }

    /// <summary>
    /// Exports the matching audit log entries, newest first, as JSON Lines or, with <c>format=csv</c>, as CSV. With <c>from</c>, also includes older entries
    /// from the archive.
    /// </summary>
    private static IResult ExportAudit(AuditQuery query, RecordReader archive, RegionSet regions, HttpContext context)
    {
        return Export.Of(context, RecordKinds.Audit, AllAsync());

        async IAsyncEnumerable<AuditEntry> AllAsync()
        {
            var oldest = query.To;
            foreach (var entry in Find(context.RequestServices, query, long.MaxValue))
            {
                oldest = oldest < entry.At ? oldest : entry.At;
                yield return entry;
            }

            var older = archive.IsEnabled && query.From is not null ? archive.ScanAsync(new(RecordKinds.Audit, regions.First.Id, query.From, oldest), null, context.RequestAborted) : AsyncEnumerable.Empty<RecordRow>();
            await foreach (var entry in older.Select(row => row.Read<AuditEntry>()).Where(query.Matches))
            {
                yield return entry;
            }
        }
    }

    /// <summary>Verifies the integrity of this gateway's audit log files, and reports whether any entry was modified or removed.</summary>
    private static Ok<AuditVerification> VerifyAudit(IServiceProvider services)
    {
        var logs = services.GetService<AuditRecorder>()?.Logs.Select(log => log.Verify()).ToList() ?? [];
        return TypedResults.Ok(new AuditVerification(logs.Sum(log => log.Entries), logs.Min(log => log.From), logs.Find(log => log.Problem is not null)?.Problem));
    }

    /// <summary>Entries before an id, newest first.</summary>
    private static IEnumerable<AuditEntry> Find(IServiceProvider services, AuditQuery query, long before)
    {
        var sources = (services.GetService<AuditRecorder>()?.Logs ?? []).Select(log => log.Before(before, query.From, query.Texts).Where(query.Matches).GetEnumerator()).Where(source => source.MoveNext()).ToList();
        while (sources.MaxBy(source => source.Current.Id) is { } newest)
        {
            yield return newest.Current;
            if (!newest.MoveNext())
            {
                sources.Remove(newest);
            }
        }
    }
}
