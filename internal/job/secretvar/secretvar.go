// Package secretvar decides which variables of a job unit are secrets because of their names. It is pure.
package secretvar

import (
	"slices"

	"github.com/futago/futago/internal/futago"
)

// Declared returns a unit in which each variable without a type is a secret, if it looks like one,
// and has no use that excludes a secret.
func Declared(u futago.JobUnit) futago.JobUnit {
	u.Variables = slices.Clone(u.Variables)
	for i := range u.Variables {
		v := &u.Variables[i]
		if v.Type == "" && v.Choices == nil && looksSecret(v) && !IsRead(&u.Job, v.Name) {
			v.Type = futago.JobTypeSecret
		}
	}
	return u
}

// Unsealed returns the secrets that a session holds in clear, because it began before their names made them secrets.
func Unsealed(s *futago.JobSession) (values []string) {
	for i, v := range Declared(s.Unit).Variables {
		if v.Type == s.Unit.Variables[i].Type {
			continue
		}
		values = append(values, s.Given[v.Name])
		if v.Value != nil {
			values = append(values, *v.Value)
		}
	}
	return slices.DeleteFunc(values, futago.IsSetting)
}

// looksSecret reports whether a variable has the name of a credential and is no mere setting, or holds a login.
func looksSecret(v *futago.JobVariable) bool {
	if v.Value == nil {
		return futago.IsCredentialName(v.Name)
	}
	isNamed := futago.IsCredentialName(v.Name) && !futago.IsSetting(*v.Value)
	return (isNamed || futago.HoldsLogin(*v.Value)) && !hasVariables(*v.Value)
}

func hasVariables(text string) bool {
	return slices.ContainsFunc(futago.ParseJobText(text), func(p futago.JobText) bool { return p.Variable != "" })
}

// IsRead reports whether a job, or one within it, uses a variable where a secret cannot be:
// in a condition, in the question of an approval, or to choose its nodes.
func IsRead(j *futago.Job, variable string) (isRead bool) {
	look := func(text string, _ bool) string {
		isRead = isRead || slices.ContainsFunc(futago.ParseJobText(text), func(p futago.JobText) bool { return p.Variable == variable })
		return text
	}
	j.When.Each(func(c *futago.JobCondition) { isRead = isRead || c.Variable == variable })
	look(j.On, false)
	if j.Transfer != nil {
		look(string(j.Transfer.From), false)
	}
	if j.Approval != nil {
		j.MapTexts(look)
	}
	for i := 0; !isRead && i < len(j.Jobs); i++ {
		isRead = IsRead(&j.Jobs[i], variable)
	}
	return isRead
}
