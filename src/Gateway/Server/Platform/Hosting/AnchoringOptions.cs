using System.Numerics;
using Quorate.Node.Storage;
using Quorate.Server.Platform.Hosting.Settings;

namespace Quorate.Server.Platform.Hosting;

/// <summary>The settings of anchoring. It is not a record, whose text would contain the URL. Errors quote neither the URL nor the key file's name.</summary>
internal sealed class AnchoringOptions(Uri url, long chainId, byte[] key, TimeSpan interval)
{
    public const string UrlRule = "must be an http:// or https:// URL";

    /// <summary>The order of secp256k1. A private key is a positive number below it.</summary>
    private const string CurveOrder = "0FFFFFFFFFFFFFFFFFFFFFFFFFFFFFFFEBAAEDCE6AF48A03BBFD25E8CD0364141";

    public Uri Url => url;

    public long ChainId => chainId;

    public byte[] Key => key;

    public TimeSpan Interval => interval;

    /// <summary>Null: no ceiling.</summary>
    public long? MaxGasPriceWei { get; private init; }

    public static Setting[] Settings => [.. Required, GatewaySettings.AnchoringInterval, GatewaySettings.AnchoringMaxGasPrice];

    private static Setting[] Required => [GatewaySettings.AnchoringUrl, GatewaySettings.AnchoringChainId, GatewaySettings.AnchoringKeyFile];

    public static Uri? UrlOf(string? text) => Uri.TryCreate(text, UriKind.Absolute, out var url) && url.Scheme is "http" or "https" ? url : null;

    /// <param name="errors">Receives a line for each problem, beginning with the key.</param>
    /// <returns>Null if anchoring is off, or if a setting is invalid.</returns>
    public static AnchoringOptions? Read(IConfiguration configuration, List<string> errors)
    {
        if (Settings.FirstOrDefault(setting => setting.IsSet(configuration)) is not { } given)
        {
            return null;
        }

        errors.AddRange(Required.Where(setting => !setting.IsSet(configuration)).Select(setting => $"{setting.Key} is required with {given.Key}."));
        var (text, file) = (GatewaySettings.AnchoringUrl.Read(configuration, errors), GatewaySettings.AnchoringKeyFile.Read(configuration, errors));
        var (url, key, chainId) = (UrlOf(text), file == "" ? null : ReadKey(file, errors), GatewaySettings.AnchoringChainId.Find(configuration, errors));
        errors.AddRange(url is null && text != "" ? [$"{GatewaySettings.AnchoringUrl.Key} {UrlRule}."] : []);
        var interval = TimeSpan.FromMilliseconds(GatewaySettings.AnchoringInterval.Read(configuration, errors));
        var ceiling = GatewaySettings.AnchoringMaxGasPrice.Find(configuration, errors);
        return url is null || key is null || chainId is null ? null : new(url, chainId.Value, key, interval) { MaxGasPriceWei = ceiling };
    }

    private static byte[]? ReadKey(string file, List<string> errors)
    {
        try
        {
            var text = SecretText.ReadSecret(file);
            var digits = text.StartsWith("0x", StringComparison.OrdinalIgnoreCase) ? text[2..] : text;
            if (digits.Length == 64 && digits.All(char.IsAsciiHexDigit) && Number("0" + digits) is { IsZero: false } key && key < Number(CurveOrder))
            {
                return Convert.FromHexString(digits);
            }

            errors.Add($"{GatewaySettings.AnchoringKeyFile.Key} must contain one secp256k1 private key, as 64 hexadecimal digits.");
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException or ArgumentException)
        {
            // The value may be the key itself.
            var cause = error is FileNotFoundException or DirectoryNotFoundException ? "does not exist" : "cannot be read";
            errors.Add($"{GatewaySettings.AnchoringKeyFile.Key} names a file that {cause}.");
        }

        return null;

        static BigInteger Number(string hex) => BigInteger.Parse(hex, NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture);
    }
}
