using static Quorate.Cli.Syntax;

namespace Quorate.Cli.Config;

/// <summary><c>quorate config</c>: a gateway's configuration as a file.</summary>
internal static class ConfigCommands
{
    private static readonly Argument<string> Source = Word("file", "A YAML or JSON file, or - for the standard input.");
    private static readonly Option<bool> Prune =
        Flag<bool>("--prune", "Delete the objects that the file's sections do not list.");

    private static readonly Argument<string[]> Sections = new Argument<string[]>("section")
    {
        Description = "Default: all sections.",
        Arity = ArgumentArity.ZeroOrMore,
    }.AcceptOnlyFromAmong([.. ConfigSection.All.Select(section => section.Name)]);

    public static Command Create() => new(
        "config", "Keeps systems, roles, accounts, views, alert rules, channels, queues and workflows in a file.")
    {
        new Command("export", "Prints the configuration as YAML, or as JSON with -o json. Secrets become ${NAME} references.")
        {
            Sections,
        }.Runs(ExportAsync),
        new Command("diff", "Compares a file with the gateway. Exits with 1 if anything differs.") { Source }.Runs(DiffAsync),
        new Command("apply", "Validates a file, then creates and updates its objects.") { Source, Prune }.Runs(ApplyAsync),
        new Command("schema", "Prints the file's JSON Schema, for editors.").Runs(_ => Console.Out.WriteAsync(ConfigSchema.Text)),
    };

    private static async Task ExportAsync(Call call)
    {
        var named = call.Get(Sections) ?? [];
        var sections = ConfigSection.Where(section => named is [] || named.Contains(section.Name));
        var gateway = await GatewayConfig.ReadAsync(call.Client, sections, call.Stop);
        var document = ConfigExport.Document(gateway, sections);
        if (sections.Contains(ConfigSection.Rules) && !gateway.Stored(ConfigSection.Overrides).Any())
        {
            // The rules imply an empty section.
            document.Remove(ConfigSection.Overrides.Name);
        }

        Console.Write(call.Get(Call.Format) == "json" ? ConfigExport.Json(document) : ConfigExport.Yaml(document));
        foreach (var (id, reason) in gateway.ReadOnly.Where(each => each.Value != GatewayConfig.BuiltIn))
        {
            Call.Complain($"Not exported: the {id} {reason}.");
        }

        ReportUnmatched(gateway.Unmatched);
        if (sections.Contains(ConfigSection.Systems) && sections.Contains(ConfigSection.Views))
        {
            ReportRemovedSystems(gateway);
        }
    }

    private static void ReportUnmatched(IEnumerable<ObjectId> overrides)
    {
        foreach (var id in overrides)
        {
            Call.Complain($"The {id} matches no object now.");
        }
    }

    /// <summary>Omitting the name instead could widen the view to all systems.</summary>
    private static void ReportRemovedSystems(GatewayConfig gateway)
    {
        foreach (var view in gateway.Stored(ConfigSection.Views))
        {
            var systems = view.Section.ReferencesOf(gateway.Objects[view]).Select(reference => reference.Target);
            foreach (var system in systems.Where(each => !gateway.Has(each)))
            {
                Call.Complain($"The {view} names the {system}, which was removed. Another gateway will reject this view.");
            }
        }
    }

    private static async Task DiffAsync(Call call)
    {
        try
        {
            var plan = await PlanAsync(call);
            await new PlanValidator(plan, prunes: false).CheckForDiffAsync();
            PrintDifferences(call, plan);
            ReportUnmatched(plan.Unmatched);
        }
        catch (Exception error)
            when (error is not OperationCanceledException && ExitException.CodeOf(error) is null or Exit.Failed)
        {
            // Exit code 1 means only that something differs.
            throw new ExitException(Exit.NotCompared, error.Message);
        }
    }

    private static async Task ApplyAsync(Call call)
    {
        var prunes = call.Get(Prune);
        ConfigPlan plan;
        PlanValidator validator;
        try
        {
            plan = await PlanAsync(call);
            validator = new(plan, prunes);
            await validator.CheckForApplyAsync();
        }
        catch (OperationCanceledException)
        {
            Call.Complain("Nothing was changed.");
            throw;
        }

        await new ConfigApplier(call, [.. plan.Writes, .. plan.Deletions.Where(_ => prunes)], plan.Unchanged).RunAsync();
        ReportUnmatched(plan.Unmatched);
        if (prunes)
        {
            ReportProtected(plan);
            foreach (var (id, deleted) in validator.ReferencesToDeleted())
            {
                var consequence = id.Section == ConfigSection.Accounts ? "has lost" : "still names";
                Call.Complain($"The {id} {consequence} the deleted {deleted}.");
            }
        }
        else if (plan.Deletions.Count > 0)
        {
            Call.Complain(
                $"Not in the file, and kept without --prune: {string.Join(", ", plan.Deletions.Select(each => each.Id))}.");
        }
    }

    private static async Task<ConfigPlan> PlanAsync(Call call)
    {
        var path = call.Get(Source);
        if (Directory.Exists(path))
        {
            throw new ExitException(Exit.Usage, $"{path} is a directory.");
        }

        var text = await FileOrInputAsync(path, call.Stop);
        var file = new ConfigFile(path == "-" ? "standard input" : path, text, Environment.GetEnvironmentVariable);
        if (file.Sections.Count < ConfigSection.All.Length)
        {
            var omitted = ConfigSection.All.Except(file.Sections).Select(section => section.Name);
            Call.Complain($"Sections that the file does not manage: {string.Join(", ", omitted)}.");
        }

        return await ConfigPlan.CreateAsync(call, file);
    }

    private static void PrintDifferences(Call call, ConfigPlan plan)
    {
        List<ConfigChange> changes = [.. plan.Writes, .. plan.Deletions];
        foreach (var change in changes)
        {
            call.PrintText(change.Body is null ? $"{change} (with --prune)" : $"{change}");
            foreach (var field in change.Fields)
            {
                var before = field.Before is null ? "" : $"{JsonText.Of(field.Before)} -> ";
                var values = field.SecretDiffers ? "the secret differs" : before + JsonText.Of(field.After);
                call.PrintText($"  {field.Field}: {values}");
            }
        }

        var results =
            changes.Select(change => new { Section = change.Id.Section.Name, change.Id.Name, change.Action, change.Fields });
        call.Print(new { plan.Unchanged, changes = results },
            changes is [] ? "No differences." : $"Objects that differ: {changes.Count}.");
        ReportProtected(plan);
        call.Exit = changes is [] ? Exit.Done : Exit.Failed;
    }

    private static void ReportProtected(ConfigPlan plan)
    {
        foreach (var (id, reason) in plan.Protected)
        {
            Call.Complain($"The {id} is not in the file. It {reason}, so it is never deleted.");
        }
    }
}
