using System.Text;
using Acornima;
using Acornima.Ast;
using SyntaxNode = Acornima.Ast.Node;

namespace Quorate.Server.Primitives.Procedures;

/// <summary>Turns a valid source into the text that Jint runs. Every line keeps its number.</summary>
/// <remarks>
/// Jint checks limits between statements, but one expression can do unbounded work: <c>(n *= n, n *= n, …)</c>. Each operation whose cost depends on its
/// operands is therefore wrapped in a call to a guard. Every <c>+</c> and <c>+=</c> becomes a call to <see cref="BuiltInGuards.Add"/>.
/// </remarks>
internal sealed class ScriptRewriter
{
    /// <summary>The prefix of the inserted names. Sources cannot use it, so they cannot shadow a guard.</summary>
    public const string Reserved = "$quorate";

    public const string CheckValue = Reserved + "Value";
    public const string CheckKey = Reserved + "Key";
    public const string CheckExponent = Reserved + "Exponent";
    public const string CheckText = Reserved + "Text";
    public const string CheckSpread = Reserved + "Spread";
    public const string Add = Reserved + "Add";
    public const string Append = Reserved + "Append";
    public const string Left = Reserved + "Left";
    public const string Right = Reserved + "Right";

    // No script code runs between the assignment of these variables and their last use, so all expressions can share them.
    private const string Owner = Reserved + "Owner";
    private const string Member = Reserved + "Member";

    private readonly StringBuilder _text = new();
    private readonly string _source;
    private int _position;

    private ScriptRewriter(string source) => _source = source;

    /// <summary>See <see cref="CompiledScript.Factory"/>.</summary>
    public static string FactoryOf(string source, Script script)
    {
        var rewriter = new ScriptRewriter(source);
        rewriter.Insert(0, $"({Owner}, {Member}) => {{");
        rewriter.Visit(script, parent: script);
        rewriter.Insert(source.Length, "\n;return run; }");
        return rewriter._text.ToString();
    }

    private static bool HasCostlyResult(SyntaxNode node) => node is NonLogicalBinaryExpression { Operator: not Operator.Addition }
        or AssignmentExpression { Operator: not (Operator.Assignment or Operator.AdditionAssignment) }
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
        MemberExpression { Computed: true } member when member.Property == node && node is not (StringLiteral or NumericLiteral { Value: < 1e15 }) =>
            CheckKey,
        IProperty { Computed: true } property when property.Key == node => CheckKey,
        BinaryExpression { Operator: Operator.In } test when test.Left == node && node is not PrivateIdentifier => CheckKey,
        _ => null,
    };

    private static bool TakesSemicolon(SyntaxNode node, SyntaxNode parent) =>
        node is ExpressionStatement or ReturnStatement or ThrowStatement or PropertyDefinition
        || (node is VariableDeclaration && (parent is not (ForStatement or ForInStatement or ForOfStatement) || node.End == parent.End));

    private void Visit(SyntaxNode node, SyntaxNode parent, bool isTagged = false)
    {
        // The inner parentheses keep a sequence expression one argument. The space separates the guard from a keyword.
        string[] guards = [.. new[] { GuardOfOperand(node, parent, isTagged), HasCostlyResult(node) ? CheckValue : null }.OfType<string>()];
        Array.ForEach(guards, guard => Insert(node.Start, $" {guard}(("));
        if (node is AssignmentExpression { Operator: Operator.AdditionAssignment, Left: Identifier or MemberExpression } addition)
        {
            VisitAppend(addition);
        }
        else if (node is BinaryExpression { Operator: Operator.Addition } sum)
        {
            Insert(sum.Start, "(");
            Keep(sum, $"{Add}((", sum.Left, "), ");
            Keep(sum, "(", sum.Right, ")");
            CloseCall(sum);
            Insert(sum.End, $" ?? {Left}() + {Right}())");
        }
        else
        {
            foreach (var child in node.ChildNodes.OrderBy(child => child.Start))
            {
                Visit(child, node, isTagged: parent is TaggedTemplateExpression tagged && tagged.Quasi == node);
            }
        }

        Array.ForEach(guards, _ => Insert(node.End, "))"));

        // An inserted parenthesis would otherwise join two lines into one statement.
        if (TakesSemicolon(node, parent) && _source[node.End - 1] != ';')
        {
            Insert(node.End, ";");
        }
    }

    /// <summary>Writes <c>target = Append(target, right)</c> so that the target's object and key are evaluated once, and in their order.</summary>
    private void VisitAppend(AssignmentExpression addition)
    {
        var member = addition.Left as MemberExpression;
        var (hasOwner, name) = (member is { Object: not Super }, member?.Property ?? addition.Left);
        var access = member is { Computed: true } ? $"[{Member}]" : (member is null ? "" : ".") + _source[name.Start..name.End];
        var target = (hasOwner ? Owner : member is null ? "" : "super") + access;
        Insert(addition.Start, " ");
        if (hasOwner)
        {
            // The guard returns its first argument.
            Keep(addition, $"{CheckValue}({Owner} = {CheckValue}((", member!.Object, member.Computed ? "), " : $"))){access}");
        }

        if (member is { Computed: true })
        {
            Keep(addition, $"{(hasOwner ? "" : "super[")}{Member} = {CheckKey}((", member.Property, hasOwner ? $")))){access}" : "))]");
        }
        else if (!hasOwner)
        {
            _text.Append(target);
        }

        Keep(addition, $" = {Append}({target}, (", addition.Right, ")");
        CloseCall(addition);
    }

    /// <summary>Writes the next operand of an expression that is being replaced.</summary>
    private void Keep(Expression replaced, string before, Expression operand, string after)
    {
        _text.Append(before);
        SkipTo(operand.Start);
        Visit(operand, replaced);
        Insert(operand.End, after);
    }

    private void CloseCall(Expression replaced)
    {
        SkipTo(replaced.End);
        _text.Append(')');
    }

    private void Insert(int at, string text)
    {
        _text.Append(_source, _position, at - _position).Append(text);
        _position = at;
    }

    /// <summary>Drops punctuation, names and comments, but not their line breaks.</summary>
    private void SkipTo(int end)
    {
        for (; _position < end; _position++)
        {
            _text.Append(_source[_position] is '\r' or '\n' or '\u2028' or '\u2029' ? _source[_position] : ' ');
        }
    }
}
