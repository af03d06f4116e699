namespace Quorate.Node.Storage;

/// <summary>Extracts secrets from text. Keys of stored records derive from the result, so it must not change.</summary>
public static class SecretText
{
    /// <summary>The secret in a file. Invalid bytes are replaced, not rejected, because a file of random bytes is a valid secret.</summary>
    public static string ReadSecret(string path) => Secret(File.ReadAllText(path));

    /// <summary>A secret without comments, surrounding white space and encoding residue.</summary>
    public static string Secret(string text) => string.Join('\n', SecretLines(text).Select(WithoutResidue));

    /// <summary>
    /// The trimmed lines that are neither blank nor comments. A generated secret may begin with <c>#</c>, so a comment begins with <c>#</c> and white space.
    /// If all lines look like comments, none is one.
    /// </summary>
    internal static string[] SecretLines(string text)
    {
        string[] lines = [.. text.Split('\n', StringSplitOptions.TrimEntries).Where(line => WithoutResidue(line).Length > 0)];
        return Array.FindAll(lines, line => WithoutResidue(line) is not ("#" or ['#', ' ' or '\t', ..])) is [_, ..] secrets ? secrets : lines;
    }

    /// <summary>Removes the byte order marks of concatenated files, and the NULs of ASCII text that was saved or appended as UTF-16 without a mark.</summary>
    internal static string WithoutResidue(string line) => string.Concat(line.Split('\uFEFF', '\0')).Trim();
}
