using System.Reflection;
using Quorate.Gateway.Backends.Systems;
using Quorate.Gateway.Operations.Health.Rules;

namespace Quorate.Gateway.Operations.Health;

/// <summary>A group of rules that share their facts. Each rule is a static method from those facts to findings.</summary>
internal interface IRuleArea
{
    /// <returns>Null if the facts are not available, which makes the area's rules unknown.</returns>
    AreaFacts? Read(DateTimeOffset now);
}

internal abstract record AreaFacts
{
    /// <summary>The time of the evaluation. <see cref="HealthJudge"/> sets it.</summary>
    public DateTimeOffset Now { get; init; }

    /// <summary>The open alerts of the evaluated rule. <see cref="HealthJudge"/> sets them.</summary>
    public IEnumerable<AlertView> Open { get; init; } = [];

    /// <summary>The overrides of the evaluated rule. <see cref="RuleAnswer.Of"/> sets them.</summary>
    public IReadOnlyList<AlertOverrideView> Overrides { get; init; } = [];

    /// <summary>These facts with the objects that the round has not judged.</summary>
    public virtual AreaFacts Whole() => this;

    /// <summary>Whether these facts cannot show that a problem has ended.</summary>
    public virtual bool IsUnknown(HealthProblem problem) => false;

    /// <summary>When the facts about a problem were read.</summary>
    public virtual DateTimeOffset ReadAt(HealthProblem problem) => Now;

    /// <summary>The attached system that has an object; null for any other object.</summary>
    public virtual SystemPicture? SystemOf(ProblemTarget target) => null;

    /// <summary>The present measurements of a problem's object; null if there are none.</summary>
    public virtual AlertEvidence? EvidenceOf(HealthProblem problem) => null;

    /// <summary>What these facts show about a problem that has just ended; null if nothing more than that.</summary>
    public virtual AlertEnding? EndingOf(HealthProblem problem) => null;
}

/// <summary>Marks the method that finds the problems of a kind.</summary>
[AttributeUsage(AttributeTargets.Method, AllowMultiple = true)]
internal sealed class FindsAttribute(string kind) : Attribute
{
    public string Kind => kind;
}

/// <summary>A built-in rule, possibly tuned, or a custom rule. <see cref="ProblemKindInfo"/> describes the members.</summary>
/// <param name="Reads">The type of the facts that <paramref name="Find"/> takes.</param>
internal sealed record HealthRule(
    string Kind, string Severity, TimeSpan After, string Expression, string Advice, Type Reads, Func<AreaFacts,
    IEnumerable<Finding>> Find)
{
    public string Name { get; init; } = Kind;

    public bool Enabled { get; init; } = true;

    /// <summary><see cref="RuleOverrides.For(HealthRule, ProblemTarget)"/> applies them to an object.</summary>
    public IReadOnlyList<AlertOverrideView> Overrides { get; init; } = [];

    /// <summary>The override that has been applied; null if the rule has its own values.</summary>
    public AlertOverrideView? Applied { get; init; }

    /// <summary>A finding must exceed this value, besides meeting the expression.</summary>
    public double? Floor { get; init; }

    /// <summary>Changes with everything that can end an alert. Alerts store a digest of it, so its form is fixed.</summary>
    public string Condition => (Enabled, Floor) switch
    {
        (false, _) => "off",
        _ when Applied?.ExpectedErrors is { } errors => $"{(Expression, After)} {string.Join('\n', errors)}",
        (_, null) => $"{(Expression, After)}",
        _ => FormattableString.Invariant($"{(Expression, After)} {Floor}"),
    };

    /// <summary>Whether an alert waits during routine work. It does not if a user has requested earlier alerts.</summary>
    public bool HasGrace
    {
        get
        {
            var info = ProblemKindInfo.Of(Kind);
            if (After < info.After)
            {
                return false;
            }

            return Expression == info.Expression || Threshold.Parse(Expression)?.IsWithin(Threshold.DefaultOf(Kind)) == true;
        }
    }
}

/// <summary>Joins each declaration in <see cref="ProblemKinds"/> with its method.</summary>
internal static class HealthRules
{
    public static readonly TimeSpan Recently = TimeSpan.FromMinutes(10);

    public static readonly Type[] Areas =
    [
        typeof(ClusterRules), typeof(ConsortiumRules), typeof(QueueRules), typeof(LockRules), typeof(ReplicationRules),
        typeof(ConflictRules), typeof(ApplicationRules), typeof(SystemRules), typeof(JobRules), typeof(GatewayRules),
        typeof(ElectionRules), typeof(UpgradeRules), typeof(CustomRules),
    ];

    /// <summary>Most severe first.</summary>
    public static IReadOnlyList<HealthRule> All { get; } =
    [
        .. from kind in ProblemKindInfo.All
           join found in Areas.SelectMany(area => area.GetMethods()).SelectMany(KindsOf) on kind.Name equals found.Kind
           select Bind(kind, found.Method),
    ];

    private static IEnumerable<(string Kind, MethodInfo Method)> KindsOf(MethodInfo method) =>
        method.GetCustomAttributes<FindsAttribute>().Select(finds => (finds.Kind, method));

    private static HealthRule Bind(ProblemKindInfo kind, MethodInfo method) => new(
        kind.Name, kind.Severity, kind.After, kind.Expression, kind.Advice, method.GetParameters()[0].ParameterType,
        facts => (IEnumerable<Finding>)method.Invoke(null, BindingFlags.DoNotWrapExceptions, null, [facts], null)!);
}
