package main

import (
	"fmt"
	"go/ast"
	"go/token"
	"go/types"
	"regexp"
	"slices"
)

var (
	diagnosticNames = regexp.MustCompile(`^(String|Error|Logger)$|^([wW]arn|log[A-Z]|[vV]erify|report[A-Z])|Metric|Stats$|ForTest`)
	diagnosticTypes = regexp.MustCompile(`^\*?[\w./]*(/zap|/prometheus|opentelemetry|/traceutil|/v2stats|/probing)`)
	accessControl   = regexp.MustCompile(`^(Auth|User|Role)|Permission`)
	// A call that ends the process is an assertion, whose condition matters.
	fatalNames = regexp.MustCompile(`^(panic|Panicf?|Fatalf?)$`)
	// PIT does not remove one half of a synchronized block either.
	lockNames = regexp.MustCompile(`^R?(Lock|Unlock)`)

	boundaries = map[token.Token]token.Token{
		token.LSS: token.LEQ, token.LEQ: token.LSS, token.GTR: token.GEQ, token.GEQ: token.GTR,
	}
	arithmetic = map[token.Token]token.Token{
		token.ADD: token.SUB, token.SUB: token.ADD, token.MUL: token.QUO, token.QUO: token.MUL,
		token.REM: token.MUL, token.AND: token.OR, token.OR: token.AND,
	}
	errorType = types.Universe.Lookup("error").Type()
)

// An edit surrounds a node with text, and may replace its operator. "$ID" stands for the id of the site.
type edit struct {
	before, after string
	operatorPos   token.Pos
	operator      token.Token
	replacement   string
}

// A site is one way to mutate one node.
type site struct {
	edit
	id                    int
	node                  ast.Node
	function, description string
}

type finder struct {
	info     *types.Info
	firstID  int
	function string
	sites    []site
	// The parent of a node marks it as a condition, or as a member of a list of statements.
	conditions, listed map[ast.Node]bool
}

// findSites applies the counterparts of the operators in RatisMutator.java.
func findSites(file *ast.File, info *types.Info, firstID int) []site {
	f := finder{info: info, firstID: firstID, conditions: map[ast.Node]bool{}, listed: map[ast.Node]bool{}}
	for _, declaration := range file.Decls {
		function, ok := declaration.(*ast.FuncDecl)
		if ok && !diagnosticNames.MatchString(function.Name.Name) && !accessControl.MatchString(function.Name.Name) {
			f.function = function.Name.Name
			f.visitFunction(function.Body, info.TypeOf(function.Name))
		}
	}
	return f.sites
}

func (f *finder) add(node ast.Node, description string, change edit) {
	f.sites = append(f.sites, site{change, f.firstID + len(f.sites), node, f.function, description})
}

func (f *finder) visitFunction(body *ast.BlockStmt, signature types.Type) {
	ast.Inspect(body, func(node ast.Node) bool {
		if f.isDiagnostic(node) {
			return false
		}
		switch node := node.(type) {
		case *ast.FuncLit:
			f.visitFunction(node.Body, f.info.TypeOf(node))
			return false
		case *ast.ReturnStmt:
			f.visitReturn(node, signature.(*types.Signature).Results())
		case ast.Stmt:
			f.visitStatement(node)
		case ast.Expr:
			if f.info.Types[node].Value != nil || fatalNames.MatchString(calledName(node)) {
				return false
			}
			f.visitExpression(node)
		}
		return true
	})
}

func (f *finder) visitStatement(statement ast.Stmt) {
	var children []ast.Stmt
	switch s := statement.(type) {
	case *ast.BlockStmt:
		children = s.List
	case *ast.CaseClause:
		children = s.Body
	case *ast.CommClause:
		children = s.Body
	case *ast.IfStmt:
		f.conditions[s.Cond] = true
	case *ast.ForStmt:
		f.conditions[s.Cond] = true
	case *ast.ExprStmt:
		f.remove(s, calledName(s.X))
	case *ast.DeferStmt:
		f.remove(s, calledName(s.Call))
	case *ast.GoStmt, *ast.SendStmt:
		f.remove(s, "")
	case *ast.IncDecStmt:
		if f.isInteger(s.X) {
			operator := token.ADD
			if s.Tok == token.DEC {
				operator = token.SUB
			}
			text := fmt.Sprintf(" = mutant.Compute($ID, %s, %q, %q, 1)", types.ExprString(s.X), operator, arithmetic[operator])
			f.add(s, "reversed "+s.Tok.String(), edit{operatorPos: s.TokPos, operator: s.Tok, replacement: text})
		}
	case *ast.AssignStmt:
		if (s.Tok == token.ADD_ASSIGN || s.Tok == token.SUB_ASSIGN) && f.isInteger(s.Lhs[0]) {
			if function, ok := f.instantiate("Negate", s.Rhs[0], f.info.TypeOf(s.Lhs[0])); ok {
				f.add(s.Rhs[0], "reversed "+s.Tok.String(), call(function))
			}
		}
	}
	for _, child := range children {
		f.listed[child] = true
	}
}

func (f *finder) remove(statement ast.Stmt, called string) {
	if f.listed[statement] && !fatalNames.MatchString(called) && !lockNames.MatchString(called) {
		f.add(statement, "removed the statement", edit{before: "if !mutant.On($ID) { ", after: " }"})
	}
}

func (f *finder) visitReturn(statement *ast.ReturnStmt, declared *types.Tuple) {
	if len(statement.Results) != declared.Len() {
		return
	}
	for i, result := range statement.Results {
		resultType := declared.At(i).Type()
		if resultType != types.Typ[types.Bool] {
			if function, ok := f.instantiate("Zero", result, resultType); ok && !f.isZero(result) && !f.isDiagnostic(result) {
				f.add(result, fmt.Sprintf("replaced result %d with its zero value", i+1), call(function))
			}
		} else if f.info.Types[result].Value != nil {
			f.add(result, fmt.Sprintf("negated result %d", i+1), call("Not"))
		} else {
			f.conditions[result] = true
		}
	}
}

func (f *finder) visitExpression(expression ast.Expr) {
	switch e := expression.(type) {
	case *ast.BinaryExpr:
		f.visitBinary(e)
		return
	case *ast.ParenExpr:
		f.conditions[e.X] = f.conditions[e]
		return
	case *ast.UnaryExpr:
		if e.Op == token.SUB && f.isInteger(e) {
			f.add(e, "removed the minus sign", call("Negate"))
		}
	}
	if f.conditions[expression] {
		f.force(expression)
	}
}

func (f *finder) visitBinary(e *ast.BinaryExpr) {
	switch e.Op {
	case token.LAND, token.LOR:
		f.conditions[e.X], f.conditions[e.Y] = true, true
	case token.EQL, token.NEQ:
		if f.info.TypeOf(e.X) == errorType && f.isZero(e.Y) {
			// The mutant of the return statement that follows already drops the error.
			f.add(e, "negated "+quote(e), call("Not"))
		} else if !f.isDiagnostic(e.X) {
			f.force(e)
		}
	case token.LSS, token.LEQ, token.GTR, token.GEQ:
		f.force(e)
		f.replaceOperator(e, "Compare", boundaries[e.Op])
	default:
		if mutated, ok := arithmetic[e.Op]; ok && f.isInteger(e) {
			f.replaceOperator(e, "Compute", mutated)
		}
	}
}

func (f *finder) force(condition ast.Expr) {
	for _, value := range []string{"true", "false"} {
		change := call("Replace")
		change.after = ", " + value + ")"
		f.add(condition, "replaced "+quote(condition)+" with "+value, change)
	}
}

func (f *finder) replaceOperator(e *ast.BinaryExpr, function string, mutated token.Token) {
	change := call(function)
	change.operatorPos, change.operator, change.replacement = e.OpPos, e.Op, fmt.Sprintf(", %q, %q, ", e.Op, mutated)
	f.add(e, fmt.Sprintf("replaced `%s` with `%s` in %s", e.Op, mutated, quote(e)), change)
}

// instantiate makes a generic function return the wanted type. It fails if that type can be neither inferred from the
// argument nor named without an import.
func (f *finder) instantiate(function string, argument ast.Expr, wanted types.Type) (string, bool) {
	if types.Universe.Lookup(wanted.String()) != nil {
		return fmt.Sprintf("%s[%s]", function, wanted), true
	}
	return function, f.info.Types[argument].Value == nil && types.Identical(f.info.TypeOf(argument), wanted)
}

func (f *finder) isInteger(e ast.Expr) bool {
	basic, ok := f.info.TypeOf(e).Underlying().(*types.Basic)
	return ok && basic.Info()&types.IsInteger != 0
}

func (f *finder) isZero(e ast.Expr) bool {
	if literal, ok := e.(*ast.CompositeLit); ok {
		return len(literal.Elts) == 0
	}
	known := f.info.Types[e]
	return known.IsNil() || known.Value != nil && slices.Contains([]string{"0", `""`}, known.Value.String())
}

// isDiagnostic reports whether a node only serves logs, metrics, traces or optional verification.
func (f *finder) isDiagnostic(node ast.Node) bool {
	switch n := node.(type) {
	case *ast.BlockStmt:
		return !slices.ContainsFunc(n.List, func(s ast.Stmt) bool { return !f.isDiagnostic(s) })
	case *ast.IfStmt:
		return f.isDiagnostic(n.Body) && (n.Else == nil || f.isDiagnostic(n.Else))
	case *ast.ExprStmt:
		return f.isDiagnostic(n.X)
	case *ast.DeferStmt:
		return f.isDiagnostic(n.Call)
	case *ast.FuncLit:
		return f.isDiagnostic(n.Body)
	case *ast.CallExpr:
		name := calledName(n)
		return !fatalNames.MatchString(name) && (diagnosticNames.MatchString(name) || f.isDiagnostic(n.Fun) || f.hasDiagnosticType(n))
	case *ast.SelectorExpr:
		return f.hasDiagnosticType(n) || f.hasDiagnosticType(n.X)
	case *ast.Ident:
		return f.hasDiagnosticType(n)
	}
	return false
}

func (f *finder) hasDiagnosticType(e ast.Expr) bool {
	found := f.info.TypeOf(e)
	return found != nil && diagnosticTypes.MatchString(found.String())
}

// calledName returns the name of the function that an expression calls, or "".
func calledName(e ast.Expr) string {
	if called, ok := e.(*ast.CallExpr); ok {
		switch function := called.Fun.(type) {
		case *ast.Ident:
			return function.Name
		case *ast.SelectorExpr:
			return function.Sel.Name
		}
	}
	return ""
}

func call(function string) edit {
	return edit{before: "mutant." + function + "($ID, ", after: ")"}
}

func quote(e ast.Expr) string {
	return "`" + types.ExprString(e) + "`"
}
