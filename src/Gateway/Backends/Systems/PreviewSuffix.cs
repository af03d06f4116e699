using System.Buffers.Text;
using System.Security.Cryptography;
using System.Text;
using Quorate.Server.Platform.Hosting;

namespace Quorate.Gateway.Backends.Systems;

/// <summary>
/// The suffix of a preview's id can contain digests of jobs, which would confirm a guess of hidden payloads. Where payloads are
/// hidden, it is encrypted with the cluster's secret. The encryption is deterministic, because an action computes its id again.
/// </summary>
internal static class PreviewSuffix
{
    private static readonly byte[] NoIv = new byte[16];

    public static string Conceal(string suffix, SystemWatch watch, HttpContext context)
    {
        using var cipher = suffix == "" ? null : CipherOf(watch, context);
        return cipher is null ? suffix : "-" + Base64Url.EncodeToString(cipher.EncryptCbc(Encoding.UTF8.GetBytes(suffix), NoIv));
    }

    /// <returns>The id with a plain suffix. An id that cannot be decrypted is unchanged, and is refused later.</returns>
    public static string Reveal(string id, SystemWatch watch, HttpContext context)
    {
        using var cipher = CipherOf(watch, context);
        if (cipher is null || id.Split('-', 2) is not [var digest, var suffix] || !Base64Url.IsValid(suffix, out var length)
            || length % NoIv.Length != 0)
        {
            return id;
        }

        // Padding is not verified, so that a refusal reveals nothing about the plain text.
        var plain = cipher.DecryptCbc(Base64Url.DecodeFromChars(suffix), NoIv, PaddingMode.None);
        return digest + Encoding.UTF8.GetString([.. plain.TakeWhile(each => each > NoIv.Length)]);
    }

    private static Aes? CipherOf(SystemWatch watch, HttpContext context)
    {
        if (watch.View.Payloads is null || context.RequestServices.GetRequiredService<RegionSet>().First.Options.Secret is not { } secret)
        {
            return null;
        }

        var cipher = Aes.Create();
        cipher.Key = SHA256.HashData(secret.DeriveKeys("Quorate preview suffixes")[0]);
        return cipher;
    }
}
