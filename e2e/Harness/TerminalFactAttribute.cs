namespace Quorate.EndToEnd.Harness;

/// <summary>A test that runs shell commands, with the tools that the manual assumes.</summary>
internal sealed class TerminalFactAttribute() : ServerFactAttribute("bash", "curl", "openssl");
