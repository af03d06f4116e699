using System.Numerics;
using System.Text;
using Acornima;
using Acornima.Ast;
using Jint;
using SyntaxNode = Acornima.Ast.Node;

namespace Quorate.Gateway.Procedures;

/// <param name="Factory">Evaluates to a function that runs the source's top level in a new scope and returns <c>run</c>.</param>
/// <param name="RunLine">The line that declares <c>run</c>.</param>
internal sealed record CompiledScript(Prepared<Script> Factory, int RunLine);

/// <summary>Validates the source of a procedure and prepares it for the <see cref="Sandbox"/>.</summary>
/// <remarks>
/// Jint checks limits between statements, but one expression can do unbounded work: <c>(n *= n, n *= n, …)</c>. The compiler therefore wraps each
/// operation whose cost depends on its operands in a call to a guard. It inserts no line breaks, so errors keep their line numbers.
/// </remarks>
internal static class ScriptCompiler
{
    /// <summary>The prefix of the guards' global names. Sources cannot use it, so they cannot shadow a guard.</summary>
    public const string Reserved = "$quorate";

    public const string CheckValue = Reserved + "Value";
    public const string CheckLength = Reserved + "Length";
    public const string CheckExponent = Reserved + "Exponent";
    public const string CheckText = Reserved + "Text";
    public const string CheckSpread = Reserved + "Spread";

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
        var guarded = new StringBuilder("() => {");
        var copied = 0;
        foreach (var (at, text) in FindGuards(script).OrderBy(insertion => insertion.At))
        {
            guarded.Append(source, copied, at - copied).Append(text);
            copied = at;
        }

        var run = script.Body.FirstOrDefault(DeclaresRun) ?? throw Invalid("The source must declare 'function run(tx, args)'", script.Location.Start);
        guarded.Append(source, copied, source.Length - copied).Append("\n;return run; }");
        try
        {
            return new(Engine.PrepareScript(guarded.ToString(), SourceName, options: Preparation), run.Location.Start.Line);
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

    /// <summary>The text to insert. Insertions at the same offset are in the order in which they must appear.</summary>
    private static List<(int At, string Text)> FindGuards(Script script)
    {
        var insertions = new List<(int, string)>();
        Visit(script, parent: script, isTagged: false, depth: 0);
        return insertions;

        void Visit(SyntaxNode node, SyntaxNode parent, bool isTagged, int depth)
        {
            if (depth > ScriptLimits.Nesting)
            {
                throw TooDeep(node.Location.Start);
            }

            if (Unsupported(node) is { } reason)
            {
                throw Invalid(reason, node.Location.Start);
            }

            // Jint appends to a string in place, but copies it to pass it to a guard. A loop of 's += x' would allocate quadratically.
            var appended = parent is ExpressionStatement && node is AssignmentExpression { Operator: Operator.AdditionAssignment, Left: Identifier variable }
                ? variable.Name
                : null;

            // The inner parentheses keep a sequence expression one argument. The space separates the guard from a keyword.
            var ofResult = appended is null && HasCostlyResult(node) ? CheckValue : null;
            string[] guards = [.. new[] { GuardOfOperand(node, parent, isTagged), ofResult }.OfType<string>()];
            insertions.AddRange(guards.Select(guard => (node.Start, $" {guard}((")));
            foreach (var child in node.ChildNodes)
            {
                Visit(child, node, isTagged: parent is TaggedTemplateExpression tagged && tagged.Quasi == node, depth + 1);
            }

            insertions.AddRange(guards.Select(_ => (node.End, "))")));
            if (appended is not null)
            {
                insertions.Add((node.End, $", typeof {appended} === 'string' ? {CheckLength}({appended}.length) : {CheckValue}({appended})"));
            }
        }
    }

    private static bool HasCostlyResult(SyntaxNode node) => node is NonLogicalBinaryExpression
        or AssignmentExpression { Operator: not Operator.Assignment }
        or NonUpdateUnaryExpression { Operator: Operator.UnaryPlus or Operator.UnaryNegation or Operator.BitwiseNot, Argument: not Literal };

    private static string? GuardOfOperand(SyntaxNode node, SyntaxNode parent, bool isTagged) => parent switch
    {
        BinaryExpression { Operator: Operator.Exponentiation or Operator.LeftShift or Operator.RightShift } binary when binary.Right == node => CheckExponent,
        AssignmentExpression { Operator: Operator.ExponentiationAssignment or Operator.LeftShiftAssignment or Operator.RightShiftAssignment } assignment
            when assignment.Right == node => CheckExponent,
        TemplateLiteral when node is Expression && !isTagged => CheckText,
        SpreadElement => CheckSpread,
        ForInStatement loop when loop.Right == node => CheckSpread,
        VariableDeclarator { Id: ObjectPattern or ArrayPattern } declarator when declarator.Init == node => CheckSpread,
        MemberExpression { Computed: true } member when member.Property == node && node is not Literal => CheckValue,
        _ => null,
    };

    private static string? Unsupported(SyntaxNode node) => node switch
    {
        IFunction { Async: true } or IFunction { Generator: true } => "Procedures do not support async functions and generators",
        ImportExpression => "Procedures cannot import modules",
        WithStatement => "Procedures do not support 'with'",
        Identifier { Name: var name } when name.StartsWith(Reserved, StringComparison.Ordinal) => $"Names that begin with '{Reserved}' are reserved",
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
