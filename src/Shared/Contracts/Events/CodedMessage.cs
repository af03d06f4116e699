namespace Quorate.Contracts;

/// <summary>A message as a code and arguments, for clients that translate or evaluate it.</summary>
/// <param name="Code">Identifies the message independently of its wording, such as <c>membership.even_voters</c>.</param>
/// <param name="Arguments">The values in the message, by name. Numbers are unformatted.</param>
public sealed record CodedMessage(string Code, IReadOnlyDictionary<string, string> Arguments);
