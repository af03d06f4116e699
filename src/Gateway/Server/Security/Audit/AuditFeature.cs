using Microsoft.AspNetCore.Authentication;
using Microsoft.AspNetCore.Authentication.Cookies;
using Microsoft.AspNetCore.Http.HttpResults;
using Microsoft.Net.Http.Headers;
using Quorate.Server.Platform.Hosting;
using Quorate.Server.Platform.Permissions;
using Quorate.Server.Platform.Records;

namespace Quorate.Server.Security.Audit;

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
            builder.Services.AddSingleton<AuditFollowers>();
            builder.Services.AddSingleton<IMirrorObserver>(provider => provider.GetRequiredService<AuditFollowers>());
            builder.Services.AddSingleton<AuditWatch>().AddSingleton<IRequestEnd>(provider => provider.GetRequiredService<AuditWatch>());
            builder.Services.PostConfigure<CookieAuthenticationOptions>(CookieAuthenticationDefaults.AuthenticationScheme, cookie =>
            {
                cookie.Events.OnSignedIn = context => Note(context.HttpContext, SignedIn.Of(context.Principal), "signIn");
                cookie.Events.OnSigningOut = async context => await Note(context.HttpContext, SignedIn.Of((await context.HttpContext.AuthenticateAsync(context.Scheme.Name)).Principal), "signOut");
            });
        }

        return builder;
    }

    /// <summary>Call it after the middleware that identifies the caller.</summary>
    public static void UseAudit(this WebApplication app)
    {
        if (GatewayConfiguration.AsksWhoItIs(app.Configuration))
        {
            app.Use(next =>
            {
                var watch = app.Services.GetRequiredService<AuditWatch>();
                return context =>
                {
                    watch.Began(context);
                    return next(context);
                };
            });
        }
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
        ProblemKind[] exporting = [ApiProblems.InvalidArgument, RecordReader.Unavailable, MissingRecords.Kind];
        audit.MapOperation(HttpMethods.Get, Routes.AuditExport, ExportAudit, exporting)
            .Exports().WithMetadata(MissingRecords.PartialDoc);
        audit.MapOperation(HttpMethods.Get, Routes.AuditVerification, VerifyAudit);
    }

    /// <summary>
    /// Lists the audit log, newest first: every change with its log index, denied requests, sign-ins and full exports. Values are never recorded.
    /// After this gateway's audit files, the list continues in the archive, whose entries have negative ids. A page can be short or empty and still have
    /// a <c>nextCursor</c>. Works without a quorum.
    /// </summary>
    private static async Task<Ok<Page<AuditEntry>>> ListAudit(
        PageQuery page, AuditQuery query, IServiceProvider services, CancellationToken cancel) =>
        TypedResults.Ok(await ListingOf(services, query).ReadPageAsync(page, cancel));

    /// <summary>
    /// Exports the matching audit log entries, newest first, as JSON Lines or, with <c>format=csv</c>, as CSV. Includes older entries from the archive.
    /// Fails if the archive is unavailable, or if an entry is corrupt or was not received, unless <c>partial</c> is true.
    /// </summary>
    private static async Task<IResult> ExportAudit(AuditQuery query, HttpContext context)
    {
        var listing = ListingOf(context.RequestServices, query);
        if (listing.GapEnd() is { } gap)
        {
            if (!MissingRecords.AreAccepted(context))
            {
                var advice = $"Choose a later time range, or use a gateway that was running. {MissingRecords.Advice}";
                return new ProblemResult(MissingRecords.Kind, $"{AuditListing.DescribeGap(gap)} {advice}");
            }

            context.Response.Headers.Append(HeaderNames.Warning, $"299 - \"{AuditListing.DescribeGap(gap)}\"");
        }

        if (await listing.IsArchiveUnavailableAsync(context.RequestAborted))
        {
            if (!MissingRecords.AreAccepted(context))
            {
                var detail = $"The archive is unavailable, so the export would lack its records. {MissingRecords.Advice}";
                return new ProblemResult(RecordReader.Unavailable, detail);
            }

            context.Response.Headers.Append(HeaderNames.Warning, "299 - \"The archive is unavailable, so its records are missing.\"");
            return Export.Of(context, RecordKinds.Audit, listing.ReadFiles().ToAsyncEnumerable());
        }

        if (await listing.FindEarlierPeriodAsync(context.RequestAborted) is { } warning)
        {
            context.Response.Headers.Append(HeaderNames.Warning, $"299 - \"{warning}\"");
        }

        return Export.Of(context, RecordKinds.Audit, listing.ReadAllAsync(context.RequestAborted), listing.FindGaps);
    }

    /// <summary>Verifies the integrity of this gateway's audit log files, and reports whether any entry was modified or removed.</summary>
    private static Ok<AuditVerification> VerifyAudit(IServiceProvider services)
    {
        var logs = services.GetService<AuditRecorder>()?.Logs.Select(log => log.Verify()).ToList() ?? [];
        return TypedResults.Ok(new AuditVerification(logs.Sum(log => log.Entries), logs.Min(log => log.From), logs.Find(log => log.Problem is not null)?.Problem));
    }

    private static AuditListing ListingOf(IServiceProvider services, AuditQuery query) => new(
        query,
        services.GetService<AuditRecorder>(),
        services.GetRequiredService<RecordReader>(),
        services.GetRequiredService<RegionSet>().First.Id,
        services.GetRequiredService<ClusterClient>().Deadlines);
}
