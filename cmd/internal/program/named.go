package program

import (
	"reflect"
	"slices"
	"strings"

	"github.com/alecthomas/kong"
)

// onlyNamedCommand leaves the top-level commands that the command line does not name out of the
// parser, because building them all takes longer than most commands run. If it names none, all stay.
func (l Line) onlyNamedCommand() kong.Option {
	root := reflect.TypeOf(l.Grammar).Elem()
	word := commandWord(root, l.Args)
	if word == "" || slices.Contains(l.ReadGrammar, word) {
		return kong.IgnoreFields()
	}
	var others []string
	found := false
	for _, field := range commandFields(root) {
		switch {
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

// commandWord returns the first argument after the global flags. It is "" if another flag comes first, such as --help.
func commandWord(root reflect.Type, args []string) string {
	for len(args) > 0 && strings.HasPrefix(args[0], "-") {
		name, _, hasValue := strings.Cut(args[0], "=")
		fields := reflect.VisibleFields(root)
		i := slices.IndexFunc(fields, func(field reflect.StructField) bool { return isFlag(field, name) })
		if i < 0 {
			return ""
		}
		args = args[1:]
		valueFollows := !hasValue && fields[i].Type.Kind() != reflect.Bool
		if valueFollows && len(args) > 0 {
			args = args[1:]
		}
	}
	if len(args) == 0 {
		return ""
	}
	return args[0]
}

// isFlag reports whether an argument selects a field as a flag.
func isFlag(field reflect.StructField, arg string) bool {
	if _, isCommand := field.Tag.Lookup("cmd"); isCommand {
		return false
	}
	if long, isLong := strings.CutPrefix(arg, "--"); isLong {
		return isNamed(field, long)
	}
	return len(arg) > 1 && arg[1:] == field.Tag.Get("short")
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

// isNamed reports whether word selects a command or a flag.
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
