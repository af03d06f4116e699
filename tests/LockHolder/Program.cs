using System.Text.Json;
using Quorate.Client;
using Quorate.Testing;

// A process that holds a lock, for a test that stops it: lock-holder <gateway> <lock> <key> <ttl ms>. Several locks, with commas
// between, are taken in one step; the key is guarded by the first.
// It says "holding", and then does with each line from its input what the line says:
//   write   writes the key if the lock is still held: "written" or "lost"
//   fenced  writes it whatever it believes, with the token: "written" or the code of the refusal
//   token   waits until the token for the loss is tripped: "tripped"
using var http = QuorumWait.ClientFor(new Uri(args[0]));
var client = new QuorateClient(http);
var names = args[1].Split(',');

// What runs for the first time is compiled first, which on a busy machine takes longer than a short lock lasts.
await using (await AcquireAsync([.. names.Select(name => $"{name}/first")], TimeSpan.FromMinutes(1)))
{
}

await using var handle = await AcquireAsync(names, TimeSpan.FromMilliseconds(int.Parse(args[3])));
var fence = handle is LockSetHandle set ? set.FenceOf(names[0]) : ((LockHandle)handle).Fence;
Console.WriteLine("holding");
while (Console.ReadLine() is { } line)
{
    // Nothing stands between the line and the check: it is the first thing that runs after a pause.
    if (line == "write")
    {
        if (handle.IsHeld)
        {
            await client.PutKeyAsync(args[2], JsonSerializer.SerializeToElement("unfenced"));
            Console.WriteLine("written");
        }
        else
        {
            Console.WriteLine("lost");
        }
    }
    else if (line == "fenced")
    {
        Console.WriteLine(await WriteFencedAsync());
    }
    else
    {
        handle.LostToken.WaitHandle.WaitOne();
        Console.WriteLine("tripped");
    }
}

async Task<Lease> AcquireAsync(string[] wanted, TimeSpan ttl) => wanted.Length > 1
    ? await client.Locks.AcquireAllAsync(wanted, new LockOptions { Ttl = ttl })
    : await client.Locks.AcquireAsync(wanted[0], new LockOptions { Ttl = ttl });

async Task<string> WriteFencedAsync()
{
    try
    {
        await client.With(fence).PutKeyAsync(args[2], JsonSerializer.SerializeToElement("fenced"));
        return "written";
    }
    catch (QuorateException refused)
    {
        return refused.Code;
    }
}
