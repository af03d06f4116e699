using System.Text;
using Quorate.Node.Storage;
using static Quorate.Cli.Syntax;

namespace Quorate.Cli;

/// <summary>Proofs of writes in Byzantine mode.</summary>
internal static class ReceiptCommands
{
    public const string AnchorUrlVariable = "QUORATE_ANCHOR_URL";

    public static readonly Argument<string> ReceiptFile = Word("receipt", "The receipt file. Default: the standard input.", isOptional: true);
    public static readonly Option<string> Genesis = new("--genesis") { Description = "The genesis file, from a source that you trust.", Required = true };

    public static readonly Option<string> AnchorAccount = Flag<string>(
        "--anchor-account", "Also check the receipt against the anchors of this EVM address. Exits with 75 if no anchor covers it yet.");

    public static readonly Option<string> AnchorUrl = Flag<string>(
        "--anchor-url", $"A JSON-RPC endpoint of the EVM chain that you trust. Default: {AnchorUrlVariable}.");

    public static readonly Option<string> Save = Flag<string>(
        "--save", "Save the receipt with its anchor proof in this new file, which can be checked without a gateway.");

    public static Command Receipt()
    {
        var id = Word("id", "The write's revision, or the value of its Quorate-Receipt response header.");
        return new Command("receipt", "Byzantine mode: prints the receipt for a write.") { id }
            .Runs(async call => Console.WriteLine(JsonText.Of(await call.Client.GetReceiptAsync(call.Get(id), call.Stop))));
    }

    public static Command Verify() =>
        new Command("verify", "Byzantine mode: checks a receipt offline, and prints what it proves. Exits with 1 if it is not valid.")
        {
            ReceiptFile, Genesis, AnchorAccount, AnchorUrl, Save,
        }.Runs(OfflineCommands.VerifyAsync);

    /// <summary>Runs a command whose last request is its one write, and adds the option <c>--receipt</c>.</summary>
    public static Command Writes(this Command command, Func<Call, Task> write)
    {
        var file = new Option<string>("--receipt") { Description = "Byzantine mode: save the write's receipt in this new file.", HelpName = "file" };
        command.Add(file);
        return command.Runs(call => call.Get(file) is { } path ? WriteAsync(call, write, path) : write(call));
    }

    private static async Task WriteAsync(Call call, Func<Call, Task> write, string path)
    {
        // An unusable path must fail before the write.
        var (id, isSaved, file) = ((string?)null, false, PrivateFile.CreateNew(path));
        try
        {
            call.Client = call.Client.WithReceipts(each => id = each);
            await write(call);
            var receipt = await FetchAsync(call, id ?? throw new ExitException(Exit.Failed, "The command succeeded, but the gateway issued no receipt."));
            await file.WriteAsync(Encoding.UTF8.GetBytes(JsonText.Of(receipt) + "\n"));
            Disk.Sync(file);
            isSaved = true;
        }
        finally
        {
            await file.DisposeAsync();
            if (!isSaved)
            {
                Disk.Delete(path);
            }
        }
    }

    private static async Task<ReceiptView> FetchAsync(Call call, string id)
    {
        try
        {
            return await call.Client.GetReceiptAsync(id, call.Stop);
        }
        catch (Exception)
        {
            Call.Complain($"The write succeeded, but its receipt was not saved. Fetch it with 'quorate receipt {id}'.");
            throw;
        }
    }
}
