using System.Text;

namespace Quorate.Testing;

/// <summary>
/// Opens a file that the product may have open. On Windows, the methods of <see cref="File"/> fail beside a writer,
/// and prevent the file's deletion.
/// </summary>
internal static class SharedFile
{
    private const FileShare Everything = FileShare.ReadWrite | FileShare.Delete;

    public static FileStream OpenRead(string path) => new(path, FileMode.Open, FileAccess.Read, Everything);

    public static FileStream OpenWrite(string path) => new(path, FileMode.Open, FileAccess.Write, Everything);

    public static string ReadAllText(string path)
    {
        using var reader = new StreamReader(OpenRead(path));
        return reader.ReadToEnd();
    }

    public static byte[] ReadAllBytes(string path)
    {
        using var file = OpenRead(path);
        using var bytes = new MemoryStream();
        file.CopyTo(bytes);
        return bytes.ToArray();
    }

    public static void WriteAllText(string path, string text) => WriteAllBytes(path, Encoding.UTF8.GetBytes(text));

    public static void WriteAllBytes(string path, ReadOnlySpan<byte> bytes)
    {
        using var file = OpenWrite(path);
        file.Write(bytes);
        file.SetLength(bytes.Length);
    }
}
