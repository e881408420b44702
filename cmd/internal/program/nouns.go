package program

import (
	"cmp"
	"errors"
	"slices"
	"strings"

	"github.com/alecthomas/kong"
)

// listsTag marks the plural of a noun whose singular has another default verb than list.
const listsTag = "lists"

func verbOf(noun *kong.Node, word string) *kong.Node {
	i := slices.IndexFunc(noun.Children, func(n *kong.Node) bool { return spelled(n, word) })
	if i < 0 {
		return nil
	}
	return noun.Children[i]
}

func spelled(n *kong.Node, word string) bool {
	return n.Name == word || slices.Contains(n.Aliases, word)
}

// listInPlural makes list the default verb of the nouns with the tag.
func listInPlural(k *kong.Kong) error {
	for _, noun := range k.Model.Children {
		if noun.Tag.Has(listsTag) {
			noun.DefaultCmd = verbOf(noun, "list")
			noun.DefaultCmd.Tag.Default = "withargs"
		}
	}
	return nil
}

// parse reads the command line. A noun that stands alone, or with only flags, lists.
func (l Line) parse(p *kong.Kong) (*kong.Context, error) {
	k, err := p.Parse(l.Args)
	noun, at := l.nounOf(err)
	if noun == nil || verbOf(noun, "list") == nil {
		return k, err
	}
	alone := at+1 == len(l.Args) || strings.HasPrefix(l.Args[at+1], "-")
	if !alone {
		return l.inOtherSpelling(p, noun, at, k, err)
	}
	if slices.ContainsFunc(l.Args[at+1:], func(word string) bool { return isHelpOrVerb(noun, word) }) {
		return k, err
	}
	listing, errList := p.Parse(slices.Insert(slices.Clone(l.Args), at+1, "list"))
	if errList != nil {
		return k, err
	}
	return listing, nil
}

// inOtherSpelling gives a noun's arguments to its singular or plural, if only that takes them:
// event disk searches, and sessions nightly shows. Otherwise it returns the failed parse.
func (l Line) inOtherSpelling(p *kong.Kong, noun *kong.Node, at int, failed *kong.Context, err error) (*kong.Context, error) {
	other := cmp.Or(verbOf(noun.Parent, noun.Name+"s"), verbOf(noun.Parent, strings.TrimSuffix(noun.Name, "s")))
	if other == nil || other.Target.Type() != noun.Target.Type() || resemblesVerb(noun, l.Args[at+1]) {
		return failed, err
	}
	args := slices.Clone(l.Args)
	args[at] = other.Name
	k, errOther := p.Parse(args)
	if errOther != nil {
		return failed, err
	}
	return k, nil
}

func isHelpOrVerb(noun *kong.Node, word string) bool {
	return word == "--help" || word == "-h" || word == "--version" || verbOf(noun, word) != nil
}

// nounOf returns the command with verbs at which parsing has failed, and its place in the arguments.
func (l Line) nounOf(err error) (noun *kong.Node, at int) {
	e, ok := errors.AsType[*kong.ParseError](err)
	if !ok || e.Context.Selected() == nil {
		return nil, 0
	}
	noun = e.Context.Selected()
	if noun.Parent.DefaultCmd == noun {
		noun = noun.Parent
	}
	at = slices.IndexFunc(l.Args, func(word string) bool { return spelled(noun, word) })
	if at < 0 || len(noun.Children) == 0 {
		return nil, 0
	}
	return noun, at
}
