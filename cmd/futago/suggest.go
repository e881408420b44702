package main

import (
	"errors"
	"reflect"
	"slices"
	"strings"

	"github.com/alecthomas/kong"

	"github.com/futago/futago/cmd/futago/internal/cli"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/text/human"
)

// suggestName advises a similar name if a command found nothing, and was given a name that is not
// among those that the shell would complete there.
func suggestName(e *cli.Env, k *kong.Context, err error) error {
	refusal, ok := errors.AsType[*futago.Error](err)
	command := k.Selected()
	if !ok || refusal.Code != futago.CodeNotFound || len(e.Clients) == 0 {
		return err
	}
	meant := ""
	if len(command.Positional) > 0 {
		meant = nearestName(e, command.Positional[0], cli.ArgumentNames(command))
	}
	for _, f := range command.Flags {
		if meant == "" {
			meant = nearestName(e, f.Value, cli.FlagNames[f.Name])
		}
	}
	if meant != "" {
		refusal.Action = "did you mean " + meant + "?"
	}
	return err
}

// nearestName returns what a value probably misspells. words are those of its completion.
func nearestName(e *cli.Env, v *kong.Value, words string) string {
	typed := wordsOfValue(v.Target)
	if len(typed) == 0 {
		return ""
	}
	var known []string
	for word := range strings.FieldsSeq(words) {
		collection, isCollection := strings.CutPrefix(word, "@")
		if !isCollection {
			known = append(known, word)
			continue
		}
		objects, _ := cli.ObjectsIn(e, collection) // without them, there is no suggestion
		known = append(known, cli.NamesOfObjects(objects)...)
	}
	for _, name := range typed {
		if !slices.Contains(known, name) {
			return human.Nearest(name, known)
		}
	}
	return ""
}

// wordsOfValue returns the texts of an argument or flag.
func wordsOfValue(v reflect.Value) (words []string) {
	list, ok := reflect.TypeAssert[cli.NodeList](v)
	if ok {
		v = reflect.ValueOf(list.IDs)
	}
	if v.Kind() == reflect.String && v.Len() > 0 {
		return []string{v.String()}
	}
	if v.Kind() == reflect.Slice {
		for _, item := range v.Seq2() {
			words = append(words, wordsOfValue(item)...)
		}
	}
	return words
}
