package program

import (
	"errors"
	"slices"
	"strings"

	"github.com/alecthomas/kong"

	"github.com/futago/futago"
)

// acceptDelete makes delete an alias of every remove.
func acceptDelete(n *kong.Node) {
	if n.Name == "remove" && !slices.Contains(n.Aliases, "delete") {
		n.Aliases = append(n.Aliases, "delete")
	}
	for _, child := range n.Children {
		acceptDelete(child)
	}
}

// usageError explains a command line that could not be parsed.
func (l Line) usageError(err error) error {
	noun, verb := l.unknownVerb(err)
	if noun == nil {
		return futago.Errorf(futago.CodeInvalid, "%v", err).WithAction("see %s", helpFor(err))
	}
	var verbs []string
	for _, child := range noun.Children {
		if child.Name == verb || slices.Contains(child.Aliases, verb) {
			return futago.Errorf(futago.CodeInvalid, "%ss only lists", Path(noun)).WithAction("use %s", Path(child))
		} else if !child.Hidden {
			verbs = append(verbs, child.Name)
		}
	}
	refusal := futago.Errorf(futago.CodeInvalid, "%s has no subcommand %q", Path(noun), verb)
	for _, meant := range synonyms(verb) {
		if slices.Contains(verbs, meant) {
			return refusal.WithAction("use %s %s", Path(noun), meant)
		}
	}
	return refusal.WithAction("use one of: %s", strings.Join(verbs, ", "))
}

// RefuseVerb returns an error if the name of a file to write was probably meant as a subcommand.
func RefuseVerb(file string) error {
	if !slices.Contains([]string{"list", "ls", "show", "status", "set", "remove", "delete", "verify", "help"}, file) {
		return nil
	}
	return futago.Errorf(futago.CodeInvalid, "this command has no subcommand %q", file).WithAction("to write a file of that name, use ./%s", file)
}

func synonyms(verb string) []string {
	for _, group := range []string{"set add create new update change apply", "start run rerun retry restart", "show get describe info", "list ls", "remove rm del", "stop kill cancel", "log logs"} {
		if words := strings.Fields(group); slices.Contains(words, verb) {
			return words
		}
	}
	return nil
}

// unknownVerb returns the noun and the word after it, if that word caused the error. The parser
// takes it for an argument of the noun's default subcommand, and blames what follows.
func (l Line) unknownVerb(err error) (noun *kong.Node, verb string) {
	e, ok := errors.AsType[*kong.ParseError](err)
	if !ok || e.Context.Selected() == nil {
		return nil, ""
	}
	noun = e.Context.Selected()
	if noun.Parent.DefaultCmd == noun {
		noun = noun.Parent
	}
	named := func(n *kong.Node, word string) bool { return n.Name == word || slices.Contains(n.Aliases, word) }
	at := slices.IndexFunc(l.Args, func(word string) bool { return named(noun, word) })
	// A plural that only lists has its subcommands under the singular.
	singular := slices.IndexFunc(noun.Parent.Children, func(n *kong.Node) bool { return n.Name+"s" == noun.Name })
	plural := singular >= 0 && len(noun.Children) == 0
	if plural {
		noun = noun.Parent.Children[singular]
	}
	if len(noun.Children) == 0 || at < 0 || at+1 == len(l.Args) {
		return nil, ""
	}
	verb = l.Args[at+1]
	known := slices.ContainsFunc(noun.Children, func(n *kong.Node) bool { return named(n, verb) })
	if known && !plural || strings.HasPrefix(verb, "-") || synonyms(verb) == nil && !strings.HasPrefix(err.Error(), "unexpected argument") {
		return nil, ""
	}
	return noun, verb
}
