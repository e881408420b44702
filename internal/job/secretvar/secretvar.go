// Package secretvar decides which variables of a job unit are secrets because of their names. It is pure.
package secretvar

import (
	"slices"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/run/found"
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

// IsPlain reports whether a unit has a variable, and that is no secret.
func IsPlain(u *futago.JobUnit, name string) bool {
	i := slices.IndexFunc(u.Variables, func(v futago.JobVariable) bool { return v.Name == name })
	return i >= 0 && Declared(*u).Variables[i].Type != futago.JobTypeSecret
}

// Unsealed returns the values of a unit's secret variables that are in clear: in its defaults, or among some given or found values.
func Unsealed(u *futago.JobUnit, known ...map[string]string) (values []string) {
	for _, v := range Declared(*u).Variables {
		if v.Type != futago.JobTypeSecret {
			continue
		}
		if v.Value != nil {
			values = append(values, *v.Value)
		}
		for _, variables := range known {
			for key, value := range variables {
				if found.Variable(key) == v.Name && !found.IsUnusable(key) {
					values = append(values, value)
				}
			}
		}
	}
	return slices.DeleteFunc(values, func(value string) bool { return futago.IsSetting(value) || futago.Secret(value).Sealed() })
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
