using Quorate.Byzantine;

namespace Quorate.Cli;

// The offline forms of both commands in Byzantine mode.
internal static partial class BackupCommands
{
    private static async Task BackUpMemberAsync(Call call, BackupStore store, string name)
    {
        if (call.Get(MemberData) is not { } directory || call.Get(MemberGenesis) is not { } file || call.Get(Every) is not null || call.Get(Keep) is not null)
        {
            throw new ExitException(Exit.Usage, "--data and --genesis require each other, and cannot be combined with --every or --keep.");
        }

        var (genesis, height, hash) = (OfflineCommands.ReadGenesis(file), 0L, "");
        await store.WriteAsync(name, ExportAsync, call.Stop);
        Call.Complain($"The backup ends with block {height}. Its state has the hash {hash}.");
        call.Print(new { Name = name, Height = height, Sha256 = hash }, name);

        async Task ExportAsync(Stream to)
        {
            try
            {
                (height, var snapshot) = await MemberBackup.ExportAsync(genesis, directory, to, call.Stop);
                hash = snapshot.Sha256.ToString();
            }
            catch (MemberStartException error)
            {
                throw new ExitException(Exit.Failed, error.Message);
            }
        }
    }

    /// <summary>No running cluster is asked: the members consent by starting with the new genesis.</summary>
    private static Task RestoreMemberAsync(Call call, string file, string name, string directory)
    {
        try
        {
            MemberBackup.Restore(file, OfflineCommands.ReadGenesis(call.Get(NewGenesis)!), directory, call.Reason ?? name);
        }
        catch (Exception error) when (error is MemberStartException or FormatException)
        {
            throw new ExitException(Exit.Failed, error.Message);
        }

        call.Print(new { Name = name, Data = directory }, name);
        return Task.CompletedTask;
    }
}
