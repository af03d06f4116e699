namespace Quorate.Client;

/// <summary>Gives the error of a file a code and arguments, from which the console translates it.</summary>
internal static class FileErrors
{
    private const string Key = "Quorate.FileError";

    public static FormatException Coded(this FormatException error, string code, params object?[] arguments)
    {
        error.Data[Key] = (code, arguments);
        return error;
    }

    public static (string Code, object?[] Arguments)? CodeOf(Exception error) => error.Data[Key] as (string, object?[])?;
}
