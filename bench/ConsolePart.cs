using System.Diagnostics;
using Quorate.Bench.Load;
using Quorate.Bench.Measure;
using Quorate.Bench.Peers;
using Quorate.Bench.Push;
using Quorate.Bench.Report;

namespace Quorate.Bench;

/// <summary>What a console tab on the overview costs the gateway, visible and hidden.</summary>
internal static class ConsolePart
{
    public const string Title = "Console tabs";

    private const int WarmUpTabs = 5;

    /// <summary>More than a tab renders to pause and to remove its cover.</summary>
    private const int CatchUpRenders = 30;

    /// <summary>A gateway whose load has ended compacts its heap once, within this time. That is not a cost of hidden tabs.</summary>
    private static readonly TimeSpan CompactionWait = TimeSpan.FromSeconds(16);

    public static async Task<Section> MeasureAsync(IReadOnlyList<Workspace> versions, BenchOptions options, CancellationToken cancel)
    {
        var (table, tabs) = (new VersionTable(), options.Quick ? 25 : 100);
        foreach (var version in versions)
        {
            await using var server = new AllInOne(version, "console-", GatewayProcess.SignIn);
            await server.StartAsync(cancel);
            await using var workload = await SteadyWorkload.StartAsync(server.Gateway, cancel);
            await MeasureAsync(server, workload, tabs, TimeSpan.FromSeconds(4 * options.Seconds), table, cancel);
        }

        var note = $"{tabs} simulated tabs show the overview while {SteadyWorkload.WritesPerSecond} writes per second change keys, locks and queues. "
            + $"The cost of a tab is the increase over the same gateway without tabs (for memory: with {WarmUpTabs}), divided by the number of added tabs. "
            + "CPU time excludes the runtime's background compiler. It is understated if the visible tabs and the compiler saturate the machine.";
        return table.ToSection(Title, note, new AllInOne(versions[0]).Name, versions.Skip(1).Select(version => new AllInOne(version).Name).FirstOrDefault());
    }

    private static async Task MeasureAsync(AllInOne server, SteadyWorkload workload, int tabs, TimeSpan period, VersionTable table, CancellationToken cancel)
    {
        // The first tabs load the console's code, which is not a cost of each tab.
        await using var browser = await SimulatedBrowser.SignInAsync(server.Gateway, cancel);
        await browser.OpenAsync(WarmUpTabs, cancel);
        var residentMb = (await SampleAsync()).ResidentMb;
        await browser.OpenAsync(tabs - WarmUpTabs, cancel);
        await Task.Delay(period * 2, cancel);

        var renders = browser.Tabs.ConvertAll(tab => tab.Renders);
        var visible = await SampleAsync();
        if (browser.Tabs.Where((tab, i) => tab.Renders - renders[i] < period.TotalSeconds / 2).Count() is > 0 and var stalled)
        {
            throw new BenchException($"{stalled} visible tabs received less than one render in 2 s");
        }

        await Task.WhenAll(browser.Tabs.Select(tab => tab.SetHiddenAsync(true, cancel)));
        await Task.Delay(period / 4, cancel);

        // Memory is read before the compaction, because its baseline was not compacted either.
        var hiddenMb = Memory.Look(server).Sum(process => process.ResidentMb);
        await Task.Delay(CompactionWait, cancel);
        var hidden = (await SampleAsync()) with { ResidentMb = hiddenMb };
        var shown = browser.Tabs[0].Renders;
        await browser.Tabs[0].SetHiddenAsync(false, cancel);
        await Wait.UntilAsync("a tab that is shown again updates", period * 4, _ => Task.FromResult(browser.Tabs[0].Renders > shown + CatchUpRenders), cancel);

        // The baseline comes last. Earlier, code that is not yet optimized would raise it and make the tabs look cheaper.
        await browser.CloseAsync(cancel);
        await Task.Delay(period / 4, cancel);
        var without = await SampleAsync();
        table.Add("Gateway without tabs, CPU", "% of a core", server.Name, without.CpuPercent);
        table.Add($"Gateway with {tabs} visible tabs, CPU with the compiler", "% of a core", server.Name, visible.CpuPercent + visible.CompilerPercent);
        table.Add($"Gateway with {WarmUpTabs} tabs, resident memory", "MB", server.Name, residentMb);
        foreach (var (state, sample) in ((string, Sample)[])[("Visible", visible), ("Hidden", hidden)])
        {
            table.Add($"{state} tab, CPU", "% of a core", server.Name, (sample.CpuPercent - without.CpuPercent) / tabs);
            table.Add($"{state} tab, resident memory", "MB", server.Name, (sample.ResidentMb - residentMb) / (tabs - WarmUpTabs));
            table.Add($"{state} tab, allocations", "kB/s", server.Name, (sample.AllocatedKb - without.AllocatedKb) / tabs);
            table.Add($"{state} tab, render batches", "per second", server.Name, sample.Renders / tabs);
        }

        async Task<Sample> SampleAsync()
        {
            var (before, rendered, began) = (await server.UsageAsync(cancel), browser.Tabs.Sum(tab => tab.Renders), Stopwatch.GetTimestamp());
            var compiling = ProcessProbe.CompilerThreads(server.Gateway.Id);
            await Task.Delay(period, cancel);
            var compiled = ProcessProbe.CompilerSecondsSince(server.Gateway.Id, compiling);
            var (used, seconds) = (await server.UsageAsync(cancel) - before, Stopwatch.GetElapsedTime(began).TotalSeconds);
            workload.EnsureRuns();
            browser.Tabs.ForEach(tab => tab.EnsureRuns());
            Progress.Say($"  {browser.Tabs.Count} tabs: {used.CpuSeconds:0.00} CPU seconds in {seconds:0.0} s, {compiled:0.00} of them for compiling");
            return new(
                100 * (used.CpuSeconds - compiled) / seconds, 100 * compiled / seconds, Memory.Look(server).Sum(process => process.ResidentMb),
                used.AllocatedBytes / 1000 / seconds, (browser.Tabs.Sum(tab => tab.Renders) - rendered) / seconds);
        }
    }

    /// <summary>Of the whole gateway. Allocations and renders are per second.</summary>
    private sealed record Sample(double CpuPercent, double CompilerPercent, double ResidentMb, double AllocatedKb, double Renders);
}
