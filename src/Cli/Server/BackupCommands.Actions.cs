using System.Diagnostics;
using System.Security.Cryptography;
using Quorate.Node.Commands;
using Quorate.Node.Storage;

namespace Quorate.Cli;

internal static partial class BackupCommands
{
    private static async Task RunBackupAsync(Call call)
    {
        if (call.Get(Keep) < 1 || call.Get(Every) is { TotalSeconds: < 1 } or { TotalDays: > 31 })
        {
            throw new ExitException(Exit.Usage, "--keep must be at least 1, and --every from 1s to 31d.");
        }

        var (store, name) = Open(call.Get(Place));
        if ((call.Get(MemberData) ?? call.Get(MemberGenesis)) is not null)
        {
            await BackUpMemberAsync(call, store, name ?? BackupStore.NewName());
            return;
        }

        if (call.Get(Every) is { TotalHours: >= 24 })
        {
            Call.Complain("By default, the backup_old alert fires after 24 hours. Use a shorter interval such as 12h, or raise the alert's limit.");
        }

        while (call.Get(Every) is { } pause)
        {
            var began = Stopwatch.GetTimestamp();
            try
            {
                await BackUpAsync(call, store, name);
                pause = TimeSpan.FromTicks(Math.Max(0, (pause - Stopwatch.GetElapsedTime(began)).Ticks));
            }
            catch (Exception error) when (ExitException.CodeOf(error) is Exit.Unavailable or Exit.Failed)
            {
                Call.Complain(error.Message);
                pause = TimeSpan.FromMinutes(Math.Min(1, pause.TotalMinutes));
            }

            await Task.Delay(pause, call.Stop);
        }

        await BackUpAsync(call, store, name);
    }

    private static async Task RunRestoreAsync(Call call)
    {
        var (store, name) = Open(call.Get(Place));
        name ??= await NewestAsync(call, store);
        var directory = Path.GetFullPath(call.Get(Data)!);
        if (call.Get(NewGenesis) is not null)
        {
            await store.ReadAsync(name, file => RestoreMemberAsync(call, file, name, directory), call.Stop);
            return;
        }

        RestoreCommand.RequireEmpty(directory);
        await store.ReadAsync(name, RestoreAsync, call.Stop);

        async Task RestoreAsync(string file)
        {
            await using var backup = Disk.OpenRead(file);
            var consent = call.Get(Offline) ? "no cluster was asked"
                : await AskAsync(call, Convert.ToHexStringLower(await SHA256.HashDataAsync(backup, call.Stop)), directory);
            call.Exit = RestoreCommand.Run(file, directory, Console.Error, $"{call.Reason ?? name} ({consent})") == ExitCode.Fine ? Exit.Done : Exit.Failed;
            if (call.Exit == Exit.Done)
            {
                call.Print(new { Name = name, Data = directory }, name);
            }
        }
    }

    private static async Task<string> NewestAsync(Call call, BackupStore store)
    {
        var backups = await store.BackupsAsync(call.Stop);
        if (backups is not [var newest, ..])
        {
            throw new ExitException(Exit.NotFound, $"There is no backup in {call.Get(Place)}.");
        }

        if (BackupStore.IsFromTheFuture(newest)
            && backups.Find(name => !BackupStore.IsFromTheFuture(name)) is { } other)
        {
            throw new ExitException(
                Exit.Usage,
                $"{newest} is dated in the future, so it can be older than {other}. Name the file to restore.");
        }

        return newest;
    }

    /// <summary>Where the cluster still runs, a restore makes a second one that gives out the same locks: it has a say.</summary>
    /// <returns>What came of it, for the record.</returns>
    private static async Task<string> AskAsync(Call call, string backup, string directory)
    {
        try
        {
            await call.Client.RequireReadyAsync(call.Stop);
        }
        catch (Exception error) when (ExitException.CodeOf(error) is Exit.Unavailable)
        {
            Call.Complain("No cluster with a quorum responded, so the restore is recorded only in the data directory.");
            return "no cluster answered";
        }

        try
        {
            await call.Client.AskToRestoreAsync(backup, new($"{Environment.MachineName}:{directory}"), call.Reason, call.Stop);
            return "the cluster agreed";
        }
        catch (QuorateException refused) when (refused.Problem.Status is 401 or 403 or 404)
        {
            throw new ExitException(
                Exit.Denied, $"The running cluster denied the restore: {refused.Message} If the backup is from another cluster, add --offline.");
        }
    }

    private static (BackupStore Store, string? Name) Open(string place) => Path.GetFileName(place) is [.., '.', 't', 'a', 'r'] name
        ? (BackupStore.At(place == name ? "." : place[..^name.Length]), name)
        : (BackupStore.At(place), null);

    private static async Task BackUpAsync(Call call, BackupStore store, string? name)
    {
        name ??= BackupStore.NewName();
        await RequireOneRegionAsync(call);
        await store.WriteAsync(name, file => ClientOf(call).BackUpUnconfirmedAsync(file, call.Stop), call.Stop);
        await ConfirmAsync(call, name);
        if (call.Get(Keep) is { } keep)
        {
            await PruneAsync(store, name, keep, call.Stop);
        }

        call.Print(new { Name = name }, name);
    }

    private static QuorateClient ClientOf(Call call) =>
        call.Get(Region) is { } region ? call.Client.In(region) : call.Client;

    /// <summary>A backup has one cluster, and each region is a cluster of its own.</summary>
    private static async Task RequireOneRegionAsync(Call call)
    {
        if (call.Has(Region))
        {
            return;
        }

        RegionsView view;
        try
        {
            view = await call.Client.GetRegionsAsync(call.Stop);
        }
        catch (QuorateException error) when (error.Problem.Status == 404)
        {
            // A proxy in front of the gateway can serve only the routes of the backup.
            return;
        }

        var local = view.Regions.Where(region => region.Local).Select(region => region.Id).ToList();
        if (local.Count > 1)
        {
            throw new ExitException(
                Exit.Usage, $"This process has the regions {string.Join(", ", local)}. Back up each with --region.");
        }
    }

    private static async Task PruneAsync(BackupStore store, string name, int keep, CancellationToken stop)
    {
        try
        {
            var backups = await store.BackupsAsync(stop);
            var future = backups.FindAll(each => each != name && BackupStore.IsFromTheFuture(each));
            if (future is [var latest, ..])
            {
                Call.Complain(
                    $"--keep neither counts nor deletes backups that are dated in the future, such as {latest}.");
            }

            foreach (var old in backups.Except([name, .. future]).Skip(keep - 1))
            {
                await store.DeleteAsync(old, stop);
            }

            store.DeleteAbandoned();
        }
        catch (Exception error) when (ExitException.CodeOf(error) is { } code)
        {
            throw new ExitException(
                code, $"{name} is stored and verified, but older backups could not be deleted: {error.Message}");
        }
    }

    private static async Task ConfirmAsync(Call call, string name)
    {
        try
        {
            await ClientOf(call).ConfirmBackupAsync(call.Stop);
        }
        catch (Exception error) when (ExitException.CodeOf(error) is { } code)
        {
            throw new ExitException(code, $"{name} is stored and verified, but the cluster has not recorded it: {error.Message}");
        }
    }
}
