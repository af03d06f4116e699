using static Quorate.Contracts.ProblemKinds;

namespace Quorate.Gateway.Tests.Incidents;

/// <summary>
/// Begins and ends random faults, and notes which incident each of them belongs to. It uses none of the gateway's code.
/// </summary>
internal sealed class FaultScript(StagedFaults faults, Random random)
{
    private static readonly (string Rule, string Subject)[] Possible =
    [
        .. StagedFaults.Queues.SelectMany(queue => new[] { (DeadLetters, queue), (QueueUnattended, queue) }),
        .. StagedFaults.Systems.SelectMany(system => new[]
        {
            (SystemAway, system), (JobsFailed, $"{system}/bull:mail"), (ReaderStuck, $"{system}/billing/orders"),
        }),
    ];

    private List<Fault> DownNodes => [.. faults.Active.Where(fault => fault.Rule == NodeAway)];

    /// <summary>The cause of an incident is its outage, or else the problem that began first.</summary>
    public static Fault CauseOf(List<Fault> incident) =>
        incident.Find(fault => fault.Rule == NoQuorum) ?? incident.Find(fault => fault.Rule is NoSpareVoter or SystemAway)
            ?? incident[0];

    /// <summary>Begins or ends the fault of one object.</summary>
    public void Toggle(DateTimeOffset now, Func<Fault, bool>? only = null)
    {
        var choices = Possible.Where(each => only?.Invoke(new(each.Rule, each.Subject, now)) != false).ToList();
        var (rule, subject) = choices[random.Next(choices.Count)];
        if (faults.Find(rule, subject) is { } active)
        {
            active.To = now;
        }
        else
        {
            var home = HomeOf(rule, subject);
            var isEarly = only is not null;
            var recent = RecentOf(rule, subject, now);
            var isLoneEffect = rule != SystemAway && recent is not null && CauseOf(recent).IsCritical;
            var reopens = recent is not null && !isLoneEffect && (home.Count == 0 || isEarly);
            Begin(rule, subject, now, reopens ? recent! : home);
            faults.All[^1].IsEarly = isEarly && !reopens;
        }
    }

    /// <summary>Begins or ends the rejected writes of a Redis that is full and busy in turn.</summary>
    public void ToggleWrites(DateTimeOffset now)
    {
        const string Subject = $"{StagedFaults.Store}/writes";
        if (faults.Find(SystemDegraded, Subject) is { } active)
        {
            active.To = now;
            return;
        }

        Begin(SystemDegraded, Subject, now, RecentOf(SystemDegraded, Subject, now) ?? []);
        var fault = faults.All[^1];
        fault.Peak = 1;
        fault.Cause = SystemCauses.OutOfMemory;
        fault.OtherCause = SystemCauses.Busy;
    }

    /// <summary>Stops one or two nodes, or starts one. At most two are down.</summary>
    public void ChangeNodes(DateTimeOffset now)
    {
        var down = DownNodes;
        if (down.Count == 2 || (down.Count == 1 && random.Next(2) == 0))
        {
            StartNode(down[random.Next(down.Count)], now);
            return;
        }

        End(NoSpareVoter, now);
        var running = StagedFaults.Nodes.Except(down.Select(node => node.Subject!)).OrderBy(_ => random.Next());
        var stopped = running.Take(down.Count == 0 ? random.Next(1, 3) : 1).ToList();
        var rule = down.Count + stopped.Count == 2 ? NoQuorum : NoSpareVoter;
        var incident = RecentOf(rule, null, now) ?? [];
        foreach (var node in stopped)
        {
            Begin(NodeAway, node, now, incident);
        }

        Begin(rule, null, now, incident);
    }

    /// <summary>Gives each measured fault a new value, which can be higher or lower.</summary>
    public void ChangeValues()
    {
        foreach (var fault in faults.Active.Where(
            fault => fault.Rule is DeadLetters or QueueUnattended or JobsFailed or ReaderStuck))
        {
            fault.Value = random.Next(2, 1000);
            fault.Peak = Math.Max(fault.Peak ?? 0, fault.Value.Value);
        }
    }

    public void EndAll(DateTimeOffset now)
    {
        foreach (var fault in faults.Active)
        {
            fault.To = now;
        }
    }

    private void StartNode(Fault node, DateTimeOffset now)
    {
        node.To = now;
        End(NoQuorum, now);
        End(NoSpareVoter, now);
        if (DownNodes is [var remaining])
        {
            // The risk belongs to the remaining node's incident, and also reopens its own.
            foreach (var fault in RecentOf(NoSpareVoter, null, now)?.Except(remaining.Incident).ToList() ?? [])
            {
                fault.Incident = remaining.Incident;
                remaining.Incident.Add(fault);
            }

            Begin(NoSpareVoter, null, now, remaining.Incident);
        }
    }

    /// <summary>The incident in which the same fault ended within the last 5 minutes.</summary>
    private List<Fault>? RecentOf(string rule, string? subject, DateTimeOffset now) =>
        faults.All.FindLast(fault => fault.Rule == rule && fault.Subject == subject) is { } last
        && now - last.To <= TimeSpan.FromMinutes(5)
            ? last.Incident
            : null;

    private void End(string rule, DateTimeOffset now) => faults.Find(rule, null)?.To = now;

    /// <summary>
    /// A fault joins the outage that it depends on, or the other fault of its queue unless that one is part of an outage.
    /// </summary>
    private List<Fault> HomeOf(string rule, string subject)
    {
        var outage = faults.Find(NoQuorum, null);
        var unattended = faults.Find(QueueUnattended, subject);
        var home = rule switch
        {
            JobsFailed or ReaderStuck => faults.Find(SystemAway, subject.Split('/')[0]),
            QueueUnattended => outage ?? faults.Find(DeadLetters, subject),
            DeadLetters when !(unattended?.From > outage?.From) => unattended,
            _ => null,
        };
        return home?.Incident ?? [];
    }

    private void Begin(string rule, string? subject, DateTimeOffset now, List<Fault> incident)
    {
        var fault = new Fault(rule, subject, now) { Incident = incident, Peak = rule == NoSpareVoter ? 2 : null };
        incident.Add(fault);
        faults.All.Add(fault);
    }
}
