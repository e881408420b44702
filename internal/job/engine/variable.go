package engine

import (
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/text/wincmd"
)

// maxForeign bounds what a variable takes from elsewhere, in bytes.
const maxForeign = 4 << 10

// maxExpansion limits what variables add to the texts of one order, in bytes.
const maxExpansion = 4 << 20

var errExpansion = errors.New("its variables add more than 4 MiB to its texts")

// Foreign makes a text from elsewhere, such as an output or an event, the value of a variable:
// not too long, as an environment can have it, and without what would be opened as
// [SealedText]. Who has seen how an order contains a secret cannot have it printed by that.
func Foreign(text string) string { return inert(text[:min(len(text), maxForeign)]) }

// inert is [Foreign] for a text of any length.
func inert(text string) string {
	text = strings.ToValidUTF8(text, "\uFFFD")
	text = strings.ReplaceAll(text, "\x00", "")
	return strings.ReplaceAll(text, "{"+futago.SealedPrefix, "{ "+futago.SealedPrefix)
}

// expand replaces the variables in a text that no shell reads.
func (s *session) expand(i int, node *futago.Node, text string) (string, error) {
	return s.expandFor(i, node, text, false, nil)
}

// expandFor replaces the variables in a text. For a shell, values go into env.
func (s *session) expandFor(i int, node *futago.Node, text string, shell bool, env map[string]string) (string, error) {
	windows := node != nil && node.Platform == futago.PlatformWindows
	compiled := shell && !windows && s.Commands[text] != ""
	if compiled {
		text = s.Commands[text]
	}
	pieces := futago.ParseJobText(text)
	if len(pieces) == 1 && pieces[0].Variable == "" || len(pieces) == 0 {
		return text, nil
	}
	var b strings.Builder
	var at quoting
	for k, p := range pieces {
		if p.Variable == "" {
			b.WriteString(p.Literal)
			at.read(p.Literal)
			continue
		}
		value, err := s.value(i, node, p.Variable)
		if err != nil {
			return "", err
		}
		if b.Len()+len(value) > len(text)+maxExpansion && s.ClusterVersion >= 3 {
			return "", errExpansion
		}
		switch {
		case p.Raw || !shell:
			b.WriteString(value)
			at.read(value)
		case compiled:
			b.WriteString(s.export(p.Variable, value, env))
		case windows && !plainForWindows(value) && s.ClusterVersion >= 2:
			b.WriteString(wincmd.Reference(s.export(p.Variable, value, env)))
		case windows:
			if !plainForWindows(value) {
				return "", fmt.Errorf("variable %s has characters that a shell of Windows would take for its own; use a script and env", p.Variable)
			}
			b.WriteString(s.windowsWord(b.String(), value, pieces[k:], env))
		default:
			b.WriteString(at.word(s.export(p.Variable, value, env)))
		}
	}
	return b.String(), nil
}

// windowsWord returns the text for a plain value, whose variable is the first piece of rest.
func (s *session) windowsWord(before, value string, rest []futago.JobText, env map[string]string) string {
	next := " "
	if len(rest) > 1 {
		next = rest[1].Literal
	}
	switch {
	case s.ClusterVersion < 3:
	case value == "" && strings.HasSuffix(before, " ") && strings.IndexAny(next, " \r\n<>&|") == 0:
		// Otherwise the next argument would take its place.
		name := s.export(rest[0].Variable, value, env)
		env[name] = ""
		return wincmd.Reference(name)
	case len(value) == 1 && "0" <= value && value <= "9" && strings.IndexAny(next, "<>") == 0 && strings.Count(before, `"`)%2 == 0:
		return "^" + value // 2> would redirect stderr
	}
	return value
}

// value returns what a variable stands for in a job, on a node if there is one.
func (s *session) value(i int, node *futago.Node, name string) (string, error) {
	kind, rest, dotted := strings.Cut(name, ".")
	value, ok := "", false
	switch {
	case !dotted:
		return s.variable(name, node)
	case kind == "node" && node != nil:
		value, ok = ofNode(node, rest)
	case kind == "trigger":
		value, ok = s.Trigger.Values[rest]
	case kind == "end":
		if k, known := s.index[futago.JobID(rest)]; known && s.jobs[k].Status != "" {
			value, ok = strconv.Itoa(s.jobs[k].Value), true
		}
	default:
		value, ok = map[string]string{
			"session.id": s.ID, "session.day": s.Day, "session.start": s.StartedAt.UTC().Format(time.RFC3339),
			"session.trigger": s.Trigger.Kind, "job.id": string(s.jobs[i].def.ID),
		}[name]
	}
	if !ok {
		return "", noValue(name)
	}
	return value, nil
}

func ofNode(n *futago.Node, name string) (string, bool) {
	switch name {
	case "id":
		return string(n.ID), true
	case "name":
		return n.Name, true
	case "platform":
		return string(n.Platform), true
	case "address":
		if len(n.Addresses) == 0 {
			return "", false
		}
		return n.Addresses[0].String(), true
	}
	value, ok := n.Variables[name]
	if secret := futago.Secret(value); secret.Sealed() && n.IsSecret(name) {
		return SealedText(secret), true
	}
	return value, ok
}

// SealedText is how an order contains a secret, which is to be opened for the agent.
func SealedText(s futago.Secret) string { return "{{" + s.Reveal() + "}}" }

// declared returns a variable of the unit, or nil.
func (s *session) declared(name string) *futago.JobVariable {
	k := slices.IndexFunc(s.Unit.Variables, func(v futago.JobVariable) bool { return v.Name == name })
	if k < 0 {
		return nil
	}
	return &s.Unit.Variables[k]
}

// variable returns a variable as it was given, as the output of a job has it, or as the unit says.
// A secret one is [SealedText].
func (s *session) variable(name string, node *futago.Node) (string, error) {
	v := s.declared(name)
	if v == nil {
		return "", noValue(name)
	}
	var on futago.FacilityID
	if node != nil {
		on = node.ID
	}
	value, ok, err := s.foundValue(v, on)
	if !ok && v.Value != nil {
		value, ok = *v.Value, true
	}
	switch secret := futago.Secret(value); {
	case err != nil:
		return "", err
	case !ok:
		return "", noValue(name)
	case secret.Sealed() && (v.Type == futago.JobTypeSecret || v.Job != "" && s.sealsHolders()):
		return SealedText(secret), nil
	}
	return value, nil
}

func noValue(name string) error { return fmt.Errorf("variable %s has no value", name) }

// source returns the job whose output or end value a variable has, -1 for none.
func (s *session) source(name string) int {
	id, ok := strings.CutPrefix(name, "end.")
	if !ok {
		for _, v := range s.Unit.Variables {
			if v.Name == name {
				id = string(v.Job)
			}
		}
	}
	if k, ok := s.index[futago.JobID(id)]; ok {
		return k
	}
	return -1
}

// compare holds a variable without a value for an empty one.
func (s *session) compare(i int, w *futago.JobCondition) bool {
	value, _ := s.value(i, nil, w.Variable)
	switch {
	case w.Is != nil:
		return value == *w.Is
	case w.Not != nil:
		return value != *w.Not
	default:
		n, err := strconv.Atoi(strings.TrimSpace(value))
		return err == nil && w.Values.Has(n)
	}
}
