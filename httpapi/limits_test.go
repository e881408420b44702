package httpapi

import (
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/futago/futago/httpapi/internal/jobapi"
	"github.com/futago/futago/httpapi/internal/rest"
	"github.com/futago/futago/internal/site/service"
)

// unlimited lists the operations that a custom role reaches without a check of its limits, by reason.
var unlimited = map[string]string{
	"only a role without limits can be granted its route": `AgentPackages ClusterCA EnrolmentTokens RevokeEnrolmentToken RemoveAgent IssueAgentToken
		TestMonitor UseTemplate DismissOffer UpdateTemplate IssueCallURL WalkSNMP PrometheusReceiver UploadMIBs
		PutIntakeSettings PutRegistration ChangeRepository PutJobQueue DeleteJobQueue`,
	"its result belongs to no node or unit":              "Member Leader Switch WhatIf Horizons Calendars CalendarMonth TimeZone JobQueues IntakeSettings Registration",
	"the caller has read its argument within its limits": "EventNotes RunLog",
	"it returns no data":                                 "VerifyRead CatchUp InTurn Subscribe RunChanges",
}

func TestEveryServiceIsLimited(t *testing.T) {
	for field, limited := range reflect.ValueOf(limitServices(service.Services{}, rest.Limits{}, jobapi.Rights{})).Fields() {
		if limited.IsNil() {
			t.Errorf("%s has no limits", field.Name)
			continue
		}
		for part := range limited.Elem().Type().Fields() {
			if part.Anonymous && part.Type != reflect.TypeFor[rest.Limits]() {
				t.Errorf("%s embeds %s, which lets a new method through unchecked", field.Name, part.Type)
			}
		}
	}
}

func TestEveryOperationIsLimited(t *testing.T) {
	files, err := filepath.Glob("internal/*api/limited.go")
	if want := reflect.TypeFor[service.Services]().NumField(); err != nil || len(files) != want {
		t.Fatalf("got the files %v, %v; want %d", files, err, want)
	}
	var excused []string
	for _, names := range unlimited {
		excused = append(excused, strings.Fields(names)...)
	}
	for _, path := range files {
		file, err := parser.ParseFile(token.NewFileSet(), path, nil, 0)
		if err != nil {
			t.Fatal(err)
		}
		for _, declaration := range file.Decls {
			f, isFunction := declaration.(*ast.FuncDecl)
			if !isFunction || f.Recv == nil || !f.Name.IsExported() {
				continue
			}
			switch open, listed := usesOnlyNext(f), slices.Contains(excused, f.Name.Name); {
			case open && !listed:
				t.Errorf("%s: %s checks no limit; add a check, or its reason to the list unlimited", path, f.Name)
			case listed && !open:
				t.Errorf("%s: %s checks a limit; remove it from the list unlimited", path, f.Name)
			}
		}
	}
}

// usesOnlyNext reports whether a method calls the service without limits, and never asks the role.
func usesOnlyNext(f *ast.FuncDecl) bool {
	var used []string
	for n := range ast.Preorder(f.Body) {
		if selector, ok := n.(*ast.SelectorExpr); ok && types.ExprString(selector.X) == "v" {
			used = append(used, selector.Sel.Name)
		}
	}
	return slices.Equal(slices.Compact(used), []string{"next"})
}
