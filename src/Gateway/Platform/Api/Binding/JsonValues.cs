namespace Quorate.Gateway.Api.Binding;

internal static class JsonValues
{
    /// <summary>
    /// Compares by value: white space, escapes, the order of members and the notation of numbers do not matter. Bytes that are not JSON equal only
    /// themselves.
    /// </summary>
    public static bool Equal(ReadOnlySpan<byte> left, ReadOnlySpan<byte> right)
    {
        try
        {
            return left.SequenceEqual(right) || JsonElement.DeepEquals(JsonElement.Parse(left), JsonElement.Parse(right));
        }
        catch (Exception error) when (error is JsonException or InvalidOperationException or ArgumentException)
        {
            // Not JSON, half of a surrogate pair, or an exponent beyond 32 bits.
            return false;
        }
    }
}
