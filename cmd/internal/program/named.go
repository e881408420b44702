package program

import (
	"reflect"
	"slices"
	"strings"

	"github.com/alecthomas/kong"
)

// onlyNamedCommand leaves the top-level commands that the first argument does not name out of the
// parser, because building them all takes longer than most commands run. If it names none, all stay.
func (l Line) onlyNamedCommand() kong.Option {
	if len(l.Args) == 0 || slices.Contains(l.ReadGrammar, l.Args[0]) {
		return kong.IgnoreFields()
	}
	root := reflect.TypeOf(l.Grammar).Elem()
	var others []string
	found := false
	for _, field := range commandFields(root) {
		switch word := l.Args[0]; {
		case isNamed(field, word):
			found = true
		case isNamed(field, word+"s"), isNamed(field, strings.TrimSuffix(word, "s")): // its other spelling
		default:
			others = append(others, field.Name)
		}
	}
	if !found {
		return kong.IgnoreFields()
	}
	return kong.IgnoreFields(`^` + root.Name() + `\.(` + strings.Join(others, "|") + `)$`)
}

// commandFields returns the commands of a struct and of the structs that it embeds.
func commandFields(t reflect.Type) []reflect.StructField {
	var commands []reflect.StructField
	for field := range t.Fields() {
		if _, ok := field.Tag.Lookup("cmd"); ok {
			commands = append(commands, field)
		} else if field.Anonymous {
			commands = append(commands, commandFields(field.Type)...)
		}
	}
	return commands
}

// isNamed reports whether word selects a command.
func isNamed(command reflect.StructField, word string) bool {
	if slices.Contains(strings.Split(command.Tag.Get("aliases"), ","), word) {
		return true
	}
	name := command.Tag.Get("name")
	if name == "" {
		name = strings.ToLower(command.Name)
		word = strings.ReplaceAll(word, "-", "")
	}
	return word == name
}
