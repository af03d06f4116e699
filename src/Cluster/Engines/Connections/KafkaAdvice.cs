using Quorate.Logs.Connections;

namespace Quorate.Engines.Connections;

/// <summary>Explains a failed connection in terms of the connection string. The native library names its own settings, or reports no cause.</summary>
internal static class KafkaAdvice
{
    private static readonly string[] ClientAlerts = ["alert bad certificate", "alert certificate", "alert unknown ca"];

    /// <summary>A SASL or TLS listener closes the connection of a client that speaks another protocol, without an error.</summary>
    /// <param name="reason">The library's last error, if any.</param>
    /// <returns>Null if the cause is known, or the connection string lacks nothing.</returns>
    public static string? ForSilence(ConnectionString address, string? reason)
    {
        var isUnexplained = address.User is null ? reason?.Contains("Disconnected", StringComparison.Ordinal) != false
            : reason is null && !address.UsesTls && address["sasl"] != "oauthbearer";
        return !isUnexplained ? null
            : "The broker closed the connection or did not respond."
                + (address.User is null ? " If it requires SASL, add user:password@." : "")
                + (address.UsesTls ? "" : " For TLS, use kafkas://.");
    }

    /// <returns>Null if the reason is not a rejected certificate.</returns>
    public static string? ForCertificate(string reason) =>
        reason.Contains("certificate verify failed", StringComparison.Ordinal)
            ? $"The broker's certificate is not trusted, or is not valid for its host name. Check 'ca' and the host. {reason.Split(", verify that ")[0]}"
        : Array.Exists(ClientAlerts, alert => reason.Contains(alert, StringComparison.Ordinal))
            ? $"The broker requires a client certificate that it trusts. Check 'cert' and 'key'. {reason}"
        : null;
}
