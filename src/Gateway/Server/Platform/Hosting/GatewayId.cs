using System.Security.Cryptography;
using System.Text;
using Quorate.Node.Clients;
using Quorate.Node.Storage;

namespace Quorate.Server.Platform.Hosting;

/// <summary>What this gateway is called among the others. It lasts as long as its data directory; where that cannot be written, as long as the process.</summary>
internal sealed class GatewayId(ClusterOptions options)
{
    private readonly Lazy<string> _value = new(() => Read(Path.Combine(options.DataDirectory, "gateway-id")));

    /// <summary>The file is created on first use, so that a gateway in memory writes none.</summary>
    public string Value => _value.Value;

    /// <summary>The name of this process in the nodes' roll calls.</summary>
    public string ClientName { get; } =
        ClientProtocol.RollCallPrefix + RandomNumberGenerator.GetHexString(12, lowercase: true);

    private static string Read(string file)
    {
        var id = $"{Environment.MachineName}-{RandomNumberGenerator.GetHexString(6, lowercase: true)}";
        try
        {
            // A crash can leave the file empty, or filled with zeros.
            var stored = File.Exists(file) ? File.ReadAllText(file) : "";
            if (stored.Trim('\0') != "")
            {
                return stored;
            }

            DurableFile.CreateDirectory(Path.GetDirectoryName(file)!);
            DurableFile.Replace(file, Encoding.UTF8.GetBytes(id));
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException or DataDirectoryException)
        {
            // The others take it for a new gateway after each start, which costs them some seconds.
        }

        return id;
    }
}
