package rest

import (
	"github.com/futago/futago/internal/access"
	"github.com/futago/futago/internal/futago"
)

// Permission is what a custom role needs for a route or page. The zero value admits no custom
// role, and a level without a kind admits all.
type Permission struct {
	Kind  string
	Level access.Level
	// Controls is another kind whose operators get the controls of a page.
	Controls string
	// OrOperates is another kind whose operators are admitted too. The service limits what they see.
	OrOperates string
}

// Need says who may call a route: the least built-in role, and the permission of a custom one.
type Need struct {
	Role futago.Role
	Permission
}

// Anyone admits every role.
var Anyone = Reads("")

// Only admits a built-in role and those above it, and no custom role.
func Only(role futago.Role) Need { return Need{Role: role} }

// Reads admits viewers, and custom roles that read a kind.
func Reads(kind string) Need {
	return Need{futago.RoleViewer, Permission{Kind: kind, Level: access.Read}}
}

// Operates admits operators, and custom roles that operate a kind.
func Operates(kind string) Need {
	return Need{futago.RoleOperator, Permission{Kind: kind, Level: access.Operate}}
}

// ReadsRun admits the readers of runs, and the operators of jobs, who may read the runs of their jobs.
var ReadsRun = Need{futago.RoleViewer, Permission{Kind: "runs", Level: access.Read, OrOperates: "jobs"}}

// Writes admits operators, and custom roles that write a kind.
func Writes(kind string) Need {
	return Need{futago.RoleOperator, Permission{Kind: kind, Level: access.Write}}
}

// As replaces the built-in role.
func (n Need) As(role futago.Role) Need {
	n.Role = role
	return n
}
