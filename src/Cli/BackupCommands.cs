using System.Security.Cryptography;
using Quorate.Node.Commands;
using static Quorate.Cli.Syntax;

namespace Quorate.Cli;

internal static class BackupCommands
{
    private static readonly Argument<string> Place = Word("place", "A directory, s3://bucket/folder, or a file in either whose name ends with .tar.");
    private static readonly Option<int?> Keep = Flag<int?>("--keep", "After a backup has succeeded, delete all but the newest so many. Default: delete none.");
    private static readonly Option<TimeSpan?> Every = Duration("--every", "Go on, with this pause between backups. One that fails is tried again within a minute.");
    private static readonly Option<string> Data = new("--data") { Description = "The empty data directory of the node that founds the restored cluster.", Required = true };
    private static readonly Option<bool> Offline = Flag<bool>("--offline", "Do not ask the cluster that runs for its consent. The data directory keeps a note of that.");

    public static Command Backup() => new Command("backup", "Saves the whole state, blobs included.") { Place, Keep, Every }.Runs(async call =>
    {
        if (call.Get(Keep) < 1 || call.Get(Every) is { TotalSeconds: < 1 } or { TotalDays: > 31 })
        {
            throw new ExitException(Exit.Usage, "--keep must be at least 1, and --every from 1s to 31d.");
        }

        var (store, name) = Open(call.Get(Place));
        while (call.Get(Every) is { } pause)
        {
            try
            {
                await BackUpAsync(call, store, name);
            }
            catch (Exception error) when (ExitException.CodeOf(error) is Exit.Unavailable or Exit.Failed)
            {
                Call.Complain(error.Message);
                pause = TimeSpan.FromMinutes(Math.Min(1, pause.TotalMinutes));
            }

            await Task.Delay(pause, call.Stop);
        }

        await BackUpAsync(call, store, name);
    });

    public static Command Restore() => new Command("restore", "Prepares a node's data directory from a backup: of several, the newest. The other nodes start empty, and join.") { Place, Data, Offline }.Runs(async call =>
    {
        var (store, name) = Open(call.Get(Place));
        name ??= (await store.BackupsAsync(call.Stop)).FirstOrDefault() ?? throw new ExitException(Exit.NotFound, $"There is no backup in {call.Get(Place)}.");
        var directory = Path.GetFullPath(call.Get(Data)!);
        RestoreCommand.RequireEmpty(directory);
        await store.ReadAsync(name, RestoreAsync, call.Stop);

        async Task RestoreAsync(string file)
        {
            await using var backup = File.OpenRead(file);
            var consent = call.Get(Offline) ? "no cluster was asked" : await AskAsync(call, Convert.ToHexStringLower(await SHA256.HashDataAsync(backup, call.Stop)), directory);
            call.Exit = RestoreCommand.Run(file, directory, Console.Error, $"{call.Reason ?? name} ({consent})") == ExitCode.Fine ? Exit.Done : Exit.Failed;
            if (call.Exit == Exit.Done)
            {
                call.Print(new { Name = name, Data = directory }, name);
            }
        }
    });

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
            Call.Complain("No cluster with a quorum answers, so this is recorded in the data directory only.");
            return "no cluster answered";
        }

        try
        {
            await call.Client.AskToRestoreAsync(backup, new($"{Environment.MachineName}:{directory}"), call.Reason, call.Stop);
            return "the cluster agreed";
        }
        catch (QuorateException refused) when (refused.Problem.Status is 401 or 403 or 404)
        {
            throw new ExitException(Exit.Denied, $"The cluster that runs does not agree: {refused.Message} If the backup is not of that one, add --offline.");
        }
    }

    private static (BackupStore Store, string? Name) Open(string place) => Path.GetFileName(place) is [.., '.', 't', 'a', 'r'] name
        ? (BackupStore.At(place == name ? "." : place[..^name.Length]), name)
        : (BackupStore.At(place), null);

    private static async Task BackUpAsync(Call call, BackupStore store, string? name)
    {
        name ??= BackupStore.NewName();
        await store.WriteAsync(name, file => call.Client.BackUpAsync(file, call.Stop), call.Stop);
        foreach (var old in call.Get(Keep) is { } keep ? (await store.BackupsAsync(call.Stop)).Where(each => each != name).Skip(keep - 1) : [])
        {
            await store.DeleteAsync(old, call.Stop);
        }

        call.Print(new { Name = name }, name);
    }
}
