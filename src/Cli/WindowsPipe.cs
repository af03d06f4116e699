using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace Quorate.Cli;

/// <summary>Standard output as a pipe on Windows, where only a failed write shows that the reader has left.</summary>
internal sealed class WindowsPipe(SafeFileHandle handle) : FileStream(handle, FileAccess.Write, bufferSize: 0)
{
    private const int StandardOutput = -11;
    private const int PipeType = 3;

    public static bool IsClosed { get; private set; }

    /// <returns>Null on other systems, and if standard output is not a pipe.</returns>
    public static Stream? OpenOutput()
    {
        if (!OperatingSystem.IsWindows() || GetFileType(GetStdHandle(StandardOutput)) != PipeType)
        {
            return null;
        }

        return new WindowsPipe(new SafeFileHandle(GetStdHandle(StandardOutput), ownsHandle: false));
    }

    public override void Write(ReadOnlySpan<byte> buffer)
    {
        try
        {
            base.Write(buffer);
        }
        catch (IOException)
        {
            IsClosed = true;
        }
    }

    [DllImport("kernel32")]
    private static extern nint GetStdHandle(int kind);

    [DllImport("kernel32")]
    private static extern int GetFileType(nint handle);
}
