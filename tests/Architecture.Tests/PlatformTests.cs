using System.Text.RegularExpressions;

namespace Quorate.Architecture.Tests;

/// <summary>Each call that differs between platforms has one home. See docs/internals/platforms.md.</summary>
public sealed class PlatformTests
{
    private static readonly ILookup<string, string> Sources = Repository.Files("src", "*.cs")
        .Concat(Repository.Files("deploy/native", "*.cs"))
        .ToLookup(file => Path.GetFileName(file), Repository.Read);

    /// <summary>A call of Flush without arguments refers to Stream, so only Flush(bool) matches.</summary>
    [Fact]
    public void SyncMethods_ThatIgnoreAFailure_AreBanned()
    {
        var banned = new BannedSymbols(["M:System.IO.FileStream.Flush", "M:System.IO.RandomAccess.FlushToDisk"]);

        Assert.All(ProjectFile.Shipped, project =>
            Assert.Empty(banned.UsedBy(Path.Combine(AppContext.BaseDirectory, project.AssemblyName + ".dll"))));
    }

    [Theory]
    [InlineData(@"\bFile\.(Open|Create|Write|Append|Copy|Move|Replace|Delete)", "FileCalls.cs")]
    [InlineData(@"\bDirectory\.(CreateDirectory|Move|Delete)\b", "FileCalls.cs")]
    [InlineData(@"new FileStream\((?!new SafeFileHandle)|\.Open(Read|Write)\(\)|\.Delete\((\)|recursive)", "FileCalls.cs")]
    [InlineData(@"X509Certificate2\.CreateFrom\w*Pem|LoadPkcs12|CopyWithPrivateKey", "Certificates.cs")]
    [InlineData(@"PrivateFiles\.Begin", "ServerProgram.cs")]
    [InlineData(@"ServerProgram\.Begin", "Program.cs SetupCommands.Dev.cs")]
    [InlineData(@"GC\.Collect\(", "IdleMemory.cs StartupReplay.cs")]
    public void Call_IsOnlyInItsHome(string pattern, string homes)
    {
        var call = new Regex(pattern);
        var callers = Sources.Where(files => files.Any(call.IsMatch)).Select(files => files.Key);

        Assert.Equal(homes.Split(' '), callers.Order(StringComparer.Ordinal));
    }
}
