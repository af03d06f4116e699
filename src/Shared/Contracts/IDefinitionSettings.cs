namespace Quorate.Contracts;

/// <summary>The body of a <c>PUT</c> in which an omitted member keeps its setting, and null resets it.</summary>
internal interface IDefinitionSettings;
