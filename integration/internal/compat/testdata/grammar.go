package program

import (
	"encoding/json"
	"fmt"
	"os"

	"github.com/alecthomas/kong"
)

type commandSyntax struct{ Accepts, Requires []string }

// printGrammar replaces kong.New. It prints every spelling of every command as JSON, and exits.
func printGrammar(grammar any, options ...kong.Option) (*kong.Kong, error) {
	k, err := kong.New(grammar, options...)
	if err != nil {
		return nil, err
	}
	all := map[string]commandSyntax{}
	collectSyntax(all, k.Model.Name, k.Model.Node)
	if err = json.NewEncoder(os.Stdout).Encode(all); err == nil {
		os.Exit(0)
	}
	return nil, err
}

func collectSyntax(all map[string]commandSyntax, path string, n *kong.Node) {
	for _, child := range n.Children {
		for _, name := range append([]string{child.Name}, child.Aliases...) {
			collectSyntax(all, path+" "+name, child)
		}
	}
	if n.DefaultCmd != nil && n.DefaultCmd.Tag.Default == "withargs" {
		n = n.DefaultCmd
	}
	var s commandSyntax
	if len(n.Children) > 0 && n.DefaultCmd == nil {
		s.Requires = append(s.Requires, "a subcommand")
	}
	for i, arg := range n.Positional {
		s.add(arg, fmt.Sprintf("argument %d", i+1))
	}
	for ; n != nil; n = n.Parent {
		for _, f := range n.Flags {
			s.add(f.Value, flagNames(f)...)
		}
	}
	all[path] = s
}

func flagNames(f *kong.Flag) []string {
	names := []string{"--" + f.Name}
	for _, alias := range f.Aliases {
		names = append(names, "--"+alias)
	}
	if f.Short != 0 {
		names = append(names, "-"+string(f.Short))
	}
	if negation := f.Tag.Negatable; negation == "_" { // kong's marker for the default name
		names = append(names, "--no-"+f.Name)
	} else if negation != "" {
		names = append(names, "--"+negation)
	}
	for _, env := range f.Envs {
		names = append(names, "$"+env)
	}
	return names
}

func (s *commandSyntax) add(v *kong.Value, names ...string) {
	if v.Required {
		s.Requires = append(s.Requires, names[0])
	}
	for _, name := range names {
		if v.Enum != "" {
			for _, value := range v.EnumSlice() {
				s.Accepts = append(s.Accepts, name+"="+value)
			}
		} else if v.IsBool() {
			s.Accepts = append(s.Accepts, name)
		} else {
			s.Accepts = append(s.Accepts, name+"=VALUE")
		}
		if v.IsCumulative() {
			s.Accepts = append(s.Accepts, name+" repeated")
		}
	}
}
