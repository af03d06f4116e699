using System.Numerics;
using Acornima;
using Acornima.Ast;
using Jint;
using SyntaxNode = Acornima.Ast.Node;

namespace Quorate.Server.Primitives.Procedures;

/// <param name="Factory">Evaluates to a function that runs the source's top level in a new scope and returns <c>run</c>.</param>
/// <param name="RunLine">The line that declares <c>run</c>.</param>
internal sealed record CompiledScript(Prepared<Script> Factory, int RunLine);

/// <summary>Validates the source of a procedure and prepares it for the <see cref="Sandbox"/>.</summary>
internal static class ScriptCompiler
{
    public const string SourceName = "procedure";

    private static readonly ScriptPreparationOptions Preparation = new()
    {
        FoldConstants = false,
        ParsingOptions = new ScriptParsingOptions { CompileRegex = false },
    };

    /// <exception cref="RefusedRequestException">The source is not a valid procedure.</exception>
    public static CompiledScript Compile(string source)
    {
        var script = Parse(source);
        Validate(script, depth: 0);
        var run = script.Body.FirstOrDefault(DeclaresRun) ?? throw Invalid("The source must declare 'function run(tx, args)'", script.Location.Start);
        try
        {
            return new(Engine.PrepareScript(ScriptRewriter.FactoryOf(source, script), SourceName, options: Preparation), run.Location.Start.Line);
        }
        catch (ScriptPreparationException error) when (error.InnerException is ParseErrorException syntax)
        {
            throw Invalid(syntax);
        }
    }

    private static Script Parse(string source)
    {
        var reached = Position.From(1, 0);
        try
        {
            return new Parser(new ParserOptions { AllowHashBang = false, OnToken = (in Token token) => reached = token.Location.Start }).ParseScript(source);
        }
        catch (ParseErrorException syntax)
        {
            throw Invalid(syntax);
        }
        catch (InsufficientExecutionStackException)
        {
            throw TooDeep(reached);
        }
    }

    private static void Validate(SyntaxNode node, int depth)
    {
        if (depth > ScriptLimits.Nesting)
        {
            throw TooDeep(node.Location.Start);
        }

        if (Unsupported(node) is { } reason)
        {
            throw Invalid(reason, node.Location.Start);
        }

        foreach (var child in node.ChildNodes)
        {
            Validate(child, depth + 1);
        }
    }

    private static string? Unsupported(SyntaxNode node) => node switch
    {
        IFunction { Async: true } or IFunction { Generator: true } => "Procedures do not support async functions and generators",
        ImportExpression => "Procedures cannot import modules",
        WithStatement => "Procedures do not support 'with'",
        Identifier { Name: var name } when name.StartsWith(ScriptRewriter.Reserved, StringComparison.Ordinal) =>
            $"Names that begin with '{ScriptRewriter.Reserved}' are reserved",
        RegExpLiteral { RegExp.Pattern.Length: > ScriptLimits.PatternLength } => $"A regular expression has more than {ScriptLimits.PatternLength} characters",
        BigIntLiteral literal when BigInteger.Abs(literal.Value).GetBitLength() > ScriptLimits.BigIntBits =>
            $"A BigInt has more than {ScriptLimits.BigIntBits} bits",
        _ => null,
    };

    private static bool DeclaresRun(Statement statement) => statement is FunctionDeclaration { Id.Name: "run" }
        || (statement is VariableDeclaration variables && variables.Declarations.Any(each => each.Id is Identifier { Name: "run" }));

    private static RefusedRequestException TooDeep(Position at) => Invalid($"The source is nested more than {ScriptLimits.Nesting} levels deep", at);

    private static RefusedRequestException Invalid(ParseErrorException syntax) =>
        ProcedureProblems.InvalidSource(syntax.Description, syntax.LineNumber, syntax.Column + 1);

    private static RefusedRequestException Invalid(string reason, Position at) => ProcedureProblems.InvalidSource(reason, at.Line, at.Column + 1);
}
