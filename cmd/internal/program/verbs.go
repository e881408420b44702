package program

import (
	"slices"
	"strings"

	"github.com/alecthomas/kong"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/text/human"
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

// sessionVerbs steer a session, although users try them with its unit.
var sessionVerbs = []string{"stop", "hold", "release", "skip", "resume", "approve", "deny", "end"}

// usageError explains a command line that could not be parsed.
func (l Line) usageError(err error) error {
	noun, verb := l.unknownVerb(err)
	if noun == nil {
		return futago.Errorf(futago.CodeInvalid, "%v", err).WithAction("see %s", helpFor(err))
	}
	var verbs []string
	for _, child := range noun.Children {
		if !child.Hidden {
			verbs = append(verbs, child.Name)
		}
	}
	refusal := futago.Errorf(futago.CodeInvalid, "%s has no subcommand %q", Path(noun), verb)
	if noun.Name == "job" && slices.Contains(sessionVerbs, verb) {
		return refusal.WithAction("use futago session %s, which also takes a unit", verb)
	}
	for _, meant := range append(synonyms(verb), human.Nearest(verb, verbs)) {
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

// commonVerbs are those that most nouns have.
var commonVerbs = []string{"list", "show", "set", "edit", "remove", "delete"}

// IsVerb reports whether a word is a common verb, perhaps with its letters swapped.
func IsVerb(word string) bool {
	sameLetters := func(verb string) bool {
		return slices.Equal(slices.Sorted(slices.Values([]rune(verb))), slices.Sorted(slices.Values([]rune(word))))
	}
	return synonyms(word) != nil || slices.ContainsFunc(commonVerbs, sameLetters)
}

func resemblesVerb(noun *kong.Node, word string) bool {
	return verbOf(noun, word) != nil || IsVerb(word)
}

func synonyms(verb string) []string {
	for _, group := range []string{"add create new set", "set update change apply", "start run rerun retry restart", "show get describe info", "list ls", "remove rm del", "stop kill cancel", "log logs"} {
		if words := strings.Fields(group); slices.Contains(words, verb) {
			return words
		}
	}
	return nil
}

// unknownVerb returns the noun and the word after it, if that word caused the error. The parser
// takes it for an argument of the noun's default subcommand, and blames what follows.
func (l Line) unknownVerb(err error) (noun *kong.Node, verb string) {
	noun, at := l.nounOf(err)
	if noun == nil || at+1 == len(l.Args) {
		return nil, ""
	}
	verb = l.Args[at+1]
	unexpected := IsVerb(verb) || strings.HasPrefix(err.Error(), "unexpected argument")
	if verbOf(noun, verb) != nil || strings.HasPrefix(verb, "-") || !unexpected {
		return nil, ""
	}
	return noun, verb
}
