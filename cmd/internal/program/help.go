package program

import (
	"io"
	"slices"

	"github.com/alecthomas/kong"
)

// help prints the help of the command that was typed, without aliases.
func (l Line) help(options kong.HelpOptions, k *kong.Context) error {
	if err := l.usage(options, k); err != nil || l.Footer == nil {
		return err
	}
	command := k.Selected()
	if command != nil && command.Parent.DefaultCmd == command && !slices.Contains(l.Args, command.Name) {
		command = command.Parent
	}
	if command == nil || command.Parent != k.Model.Node {
		return nil
	}
	_, err := io.WriteString(l.Out, l.Footer(command.Name))
	return err
}

// usage prints the help of the selected command.
func (l Line) usage(options kong.HelpOptions, k *kong.Context) error {
	// A noun's help lists all its subcommands, even if it has a default one. That of a plural is its list's.
	if n := k.Selected(); n != nil && n.Parent.DefaultCmd == n && !n.Parent.Tag.Has(listsTag) && !slices.Contains(l.Args, n.Name) {
		shown := *k
		shown.Path = slices.DeleteFunc(slices.Clone(k.Path), func(p *kong.Path) bool { return p.Command == n })
		k = &shown
	}
	if n := k.Selected(); n != nil && n.Tag.Has(listsTag) {
		shown := *k
		shown.Path = append(slices.Clone(k.Path), &kong.Path{Parent: n, Command: n.DefaultCmd, Flags: n.DefaultCmd.Flags})
		k = &shown
	}
	if k.Selected() == nil && l.Overview != nil {
		_, err := io.WriteString(l.Out, l.Overview(k.Model.Node))
		return err
	}
	hideAliases(k.Model.Node)
	if n := k.Selected(); n != nil {
		for _, f := range n.Flags {
			f.Required = f.Required && len(f.Xor) == 0 // the usage line would list all alternatives as required
		}
	}
	global := &kong.Group{Key: "global", Title: "Global flags:"} // groups follow the command's own flags
	for _, f := range k.Model.Flags {
		f.Group = global
	}
	return kong.DefaultHelpPrinter(options, k)
}

func hideAliases(n *kong.Node) {
	n.Aliases = nil
	for _, child := range n.Children {
		hideAliases(child)
	}
}

// Path returns a command as it is typed.
func Path(n *kong.Node) string {
	if n.Parent == nil {
		return n.Name
	}
	return Path(n.Parent) + " " + n.Name
}
