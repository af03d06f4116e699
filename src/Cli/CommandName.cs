namespace Quorate.Cli;

/// <summary>Finds the command's name before the parser is loaded.</summary>
internal static class CommandName
{
    /// <returns>The first word that is neither a global option nor the value of one.</returns>
    public static string? In(string[] args)
    {
        for (var index = 0; index < args.Length; index++)
        {
            var word = args[index];
            if (!word.StartsWith('-'))
            {
                return word;
            }

            index += word is "--url" or "--context" or "--reason" or "--output" or "-o" ? 1 : 0;
        }

        return null;
    }
}
