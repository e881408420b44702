// Package secretvar decides which variables of a job unit are secrets because of their names. It is pure.
package secretvar

import (
	"slices"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/text/credential"
)

// Declared returns a unit in which each variable without a type is a secret, if it has the name of
// a credential, no value under four bytes or with variables, and no use that excludes a secret.
func Declared(u futago.JobUnit) futago.JobUnit {
	u.Variables = slices.Clone(u.Variables)
	for i := range u.Variables {
		v := &u.Variables[i]
		isSetting := v.Value != nil && (len(*v.Value) < credential.MinLength || hasVariables(*v.Value))
		if v.Type == "" && v.Choices == nil && !isSetting && futago.IsCredentialName(v.Name) && !IsRead(&u.Job, v.Name) {
			v.Type = futago.JobTypeSecret
		}
	}
	return u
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
