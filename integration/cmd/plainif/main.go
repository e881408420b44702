// Command plainif reports statements that hide in the header of an if or a switch.
//
// A header may declare variables, or assign the results of a call whose error or ok it
// then tests. Any other call or assignment belongs on a line of its own.
package main

import (
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"os"
	"slices"
	"strings"
)

func main() {
	status := 0
	for _, name := range os.Args[1:] {
		files := token.NewFileSet()
		file, err := parser.ParseFile(files, name, nil, parser.SkipObjectResolution)
		if err != nil {
			fmt.Fprintln(os.Stderr, err)
			os.Exit(2)
		}
		for _, s := range hiddenStatements(file) {
			fmt.Fprintf(os.Stderr, "%s: put this statement on a line of its own\n", files.Position(s.Pos()))
			status = 1
		}
	}
	os.Exit(status)
}

func hiddenStatements(file *ast.File) []ast.Stmt {
	var hidden []ast.Stmt
	for node := range ast.Preorder(file) {
		var header ast.Stmt
		var condition ast.Node
		switch n := node.(type) {
		case *ast.IfStmt:
			header, condition = n.Init, n.Cond
		case *ast.SwitchStmt:
			header, condition = n.Init, n.Body
			if n.Tag != nil {
				condition = n.Tag
			}
		case *ast.TypeSwitchStmt:
			header, condition = n.Init, n.Assign
		}
		if header != nil && !plain(header, condition) {
			hidden = append(hidden, header)
		}
	}
	return hidden
}

// plain reports whether a statement may stand before the condition.
func plain(header ast.Stmt, condition ast.Node) bool {
	assignment, ok := header.(*ast.AssignStmt)
	if !ok {
		return false
	}
	if assignment.Tok == token.DEFINE {
		return true
	}
	_, isCall := assignment.Rhs[0].(*ast.CallExpr)
	takesResults := assignment.Tok == token.ASSIGN && isCall && len(assignment.Rhs) == 1
	return takesResults && slices.ContainsFunc(assignment.Lhs, func(result ast.Expr) bool {
		return isTestedOutcome(result, condition)
	})
}

// isTestedOutcome reports whether result is an error or ok variable that the condition names.
func isTestedOutcome(result ast.Expr, condition ast.Node) bool {
	variable, ok := result.(*ast.Ident)
	if !ok {
		return false
	}
	if variable.Name != "ok" && !strings.HasSuffix(strings.ToLower(variable.Name), "err") {
		return false
	}
	for node := range ast.Preorder(condition) {
		if used, ok := node.(*ast.Ident); ok && used.Name == variable.Name {
			return true
		}
	}
	return false
}
