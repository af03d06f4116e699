using System.Security.Cryptography;
using Microsoft.AspNetCore.DataProtection;
using Quorate.Gateway.Operations.Alerts;
using Quorate.Server.Platform.Hosting;
using Quorate.Server.Platform.Permissions;

namespace Quorate.Gateway.Operations.Incidents;

/// <summary>Adds the parts of an incident that have their own access rules: job errors, repairs and silences.</summary>
internal sealed class IncidentRecords(
    IReadOnlyList<MonitoredRegion> regions, RegionServices services, IDataProtectionProvider protection)
{
    private readonly IDataProtector _protector = protection.CreateProtector("incident-errors");

    /// <summary>Removes what only readers of the audit log may see: the account and its reason.</summary>
    public static IncidentEntry WithoutAccount(IncidentEntry repair)
    {
        var item = repair.Event;
        if (AuditedAction.Of(item) is { } action)
        {
            item = (action with { Reason = null }).ToEvent(item.At, null);
        }
        else if (item is { Code: { } code, Arguments: { } arguments })
        {
            var message = new CodedMessage(code, arguments.Where(each => each.Key != "reason").ToDictionary());
            item = item with { Arguments = message.Arguments, Message = message.ToEnglish() };
        }

        return repair with { Actor = null, Event = item with { Id = repair.Event.Id, Region = repair.Event.Region, Who = null } };
    }

    /// <summary>A caller that may not read the audit log sees only its own repairs.</summary>
    public static IEnumerable<IncidentEntry> RepairsOf(Incident incident, IncidentDetails details, Rights rights) =>
        from repair in incident.RepairsOf(details.Alerts)
        where (repair.Actor is not null && repair.Actor == rights.View.Account)
            || (IncidentEntries.IsVisible(repair, rights) && (rights.Reads(AccessAreas.Audit, null) || repair.Actor is null))
        select repair with { IsRepair = true };

    public IEnumerable<AlertError> Decrypt(AlertView alert, JobErrors? errors) =>
        errors is null ? [] : WithErrors(alert, errors, hiddenBy: null).Errors!;

    public string Encrypt(IReadOnlyList<AlertError> errors) =>
        _protector.Protect(JsonSerializer.Serialize(errors, ContractJson.Options));

    /// <summary>A channel has no grants, so it receives errors only from a system whose payloads are open.</summary>
    public AlertView ForChannels(Incident? incident, AlertView alert) =>
        incident?.ErrorsOf(alert) is { } errors && RegionOf(alert) is { } region
            ? WithErrors(alert, errors, region.Systems.LastPolicyOf(alert.Problem.Target.System, errors.Policy))
            : alert;

    /// <param name="details">The part of the incident that the caller may read.</param>
    public IncidentDetails ForCaller(Incident incident, IncidentDetails details, HttpContext context)
    {
        var rights = context.Rights();

        // The reason can name any object, and only readers of the cluster may list silences.
        var readsReasons = rights.Reads(AccessAreas.Cluster, null);
        var silences =
            from region in regions
            from silence in region.Silences.Active()
            where IncidentSilence.Applies(silence, region.Id, incident, details.Alerts)
            orderby silence.Until
            select readsReasons ? silence : silence with { Reason = null };
        var covering = regions.ToDictionary(region => region.Id, region => region.Silences.Covering());
        var alerts = details.Alerts.Select(alert => ForCaller(incident, alert, context) with
        {
            SilencedUntil = alert.ResolvedAt is null
                ? covering.GetValueOrDefault(alert.Problem.Region!)?.Invoke(alert)?.Until
                : null,
        });
        return details with
        {
            Alerts = [.. alerts],
            Repairs = [.. RepairsOf(incident, details, rights)],
            Silences = [.. silences],
        };
    }

    private MonitoredRegion? RegionOf(AlertView alert) => regions.FirstOrDefault(region => region.Id == alert.Problem.Region);

    private AlertView ForCaller(Incident incident, AlertView alert, HttpContext context)
    {
        if (incident.ErrorsOf(alert) is not { } errors || RegionOf(alert) is not { } region)
        {
            return alert;
        }

        // The errors of workflow runs are no payloads. A caller that sees the alert may read those runs.
        var target = alert.Problem.Target;
        if (!target.IsAttached)
        {
            return WithErrors(alert, errors, hiddenBy: null);
        }

        var payloads = PayloadAccess.OfStored(context, services.Of(region.Region), target.System, target.Name, errors.Policy);
        if (!payloads.IsHidden)
        {
            payloads.NoteRead(AuditContexts.ResourceOf(Routes.OfSystem(target.System, "job-failures", target.Name!)));
        }

        return WithErrors(alert, errors, payloads.IsHidden ? payloads.Policy : null);
    }

    /// <param name="hiddenBy">The policy that hides the errors; null if they are shown.</param>
    private AlertView WithErrors(AlertView alert, JobErrors errors, string? hiddenBy)
    {
        if (hiddenBy is not null)
        {
            return alert with { PayloadsHidden = hiddenBy };
        }

        try
        {
            return alert with
            {
                Errors = JsonSerializer.Deserialize<AlertError[]>(_protector.Unprotect(errors.Encrypted), ContractJson.Options),
            };
        }
        catch (CryptographicException)
        {
            const string Unreadable = "The errors cannot be decrypted, because they were recorded with another Cluster:Secret.";
            return alert with { Errors = [new(Unreadable, (long)errors.Failed)] };
        }
    }
}
