using Acornima;

namespace Quorate.Dashboard.Model;

/// <summary>Finds the first syntax error of a procedure while it is typed, with the parser that the gateway uses.</summary>
internal static class ScriptSyntax
{
    /// <summary>A longer source is checked only when it is saved.</summary>
    private const int MaxLength = 100_000;

    /// <returns>The position as <c>line:column</c>, and the parser's description; null if no error is found.</returns>
    public static (string At, string Description)? ErrorIn(string source)
    {
        try
        {
            if (source.Length <= MaxLength)
            {
                new Parser(new ParserOptions { AllowHashBang = false }).ParseScript(source);
            }

            return null;
        }
        catch (SyntaxErrorException error)
        {
            return ($"{error.LineNumber}:{error.Column + 1}", error.Description);
        }
        catch (Exception error) when (error is ParseErrorException or InsufficientExecutionStackException)
        {
            // The source exceeds a limit of the parser. The gateway reports that when it is saved.
            return null;
        }
    }
}
