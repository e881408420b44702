package main

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/alecthomas/kong"

	"github.com/futago/futago/cmd/futago/internal/cli"
	"github.com/futago/futago/internal/text/aligned"
)

type completionCmd struct {
	Shell string `arg:"" enum:"bash,zsh,fish" help:"${enum}."`
}

// Help shows how to install it.
func (*completionCmd) Help() string {
	return cli.Examples(
		"source <(futago completion bash)                 in ~/.bashrc",
		"source <(futago completion zsh)                  in ~/.zshrc, after compinit",
		"futago completion fish > ~/.config/fish/completions/futago.fish",
	)
}

// Run prints a script made from the tree of commands.
func (c *completionCmd) Run(e *cli.Env, k *kong.Kong) error {
	var t completions
	t.collect(k.Model.Node, "")
	t.collectEdit(k.Model.Node)
	switch c.Shell {
	case "fish":
		_, err := fmt.Fprint(e.Out, t.fish())
		return err
	case "zsh":
		if _, err := fmt.Fprintln(e.Out, "autoload -U +X bashcompinit && bashcompinit"); err != nil {
			return err
		}
	}
	_, err := fmt.Fprint(e.Out, t.bash())
	return err
}

// completions is what may follow what.
type completions struct {
	paths  []pathWords // in the order of the tree
	values []flagWords // flags that take a value, with the words for it if they are known
}

type pathWords struct {
	path  string // commands so far: "token join"
	words []string
}

type flagWords struct{ flag, words string }

// collect notes the words that may follow each command path.
func (t *completions) collect(n *kong.Node, path string) {
	runs := cmp.Or(n.DefaultCmd, n)
	p := pathWords{path: path, words: strings.Fields(cli.ArgumentNames(runs))}
	for _, group := range runs.AllFlags(true) {
		for _, f := range group {
			p.words = append(p.words, "--"+f.Name)
			for _, alias := range f.Aliases {
				p.words = append(p.words, "--"+alias)
			}
			t.flag(f)
		}
	}
	at := len(t.paths)
	t.paths = append(t.paths, p)
	for _, ch := range n.Children {
		if ch.Type == kong.CommandNode {
			if !ch.Hidden {
				t.paths[at].words = append(t.paths[at].words, ch.Name)
			}
			for _, name := range append([]string{ch.Name}, ch.Aliases...) {
				t.collect(ch, strings.TrimSpace(path+" "+name))
			}
		}
	}
	for _, arg := range n.Positional {
		if arg.Enum != "" {
			t.paths[at].words = append(t.paths[at].words, arg.EnumSlice()...)
		}
	}
}

func (t *completions) flag(f *kong.Flag) {
	if f.IsBool() {
		return
	}
	w := flagWords{flag: "--" + f.Name, words: cli.FlagNames[f.Name]}
	if f.Enum != "" {
		w.words = strings.Join(f.EnumSlice(), " ")
	}
	names := []flagWords{w}
	if f.Short != 0 {
		names = append(names, flagWords{"-" + string(f.Short), w.words})
	}
	for _, n := range names {
		if i := slices.IndexFunc(t.values, func(o flagWords) bool { return o.flag == n.flag }); i < 0 {
			t.values = append(t.values, n)
		}
	}
}

// bash makes a function that walks over the words before the cursor.
func (t *completions) bash() string {
	var b strings.Builder
	b.WriteString("_futago_words() {\n\tcase \"$1\" in\n")
	for _, p := range t.paths {
		fmt.Fprintf(&b, "\t%q) echo %q ;;\n", p.path, strings.Join(p.words, " "))
	}
	b.WriteString("\t*) return 1 ;;\n\tesac\n}\n_futago_values() {\n\tcase \"$1\" in\n")
	for _, v := range t.values {
		fmt.Fprintf(&b, "\t%s) echo %q ;;\n", v.flag, v.words)
	}
	b.WriteString(`	*) return 1 ;;
	esac
}
_futago() {
	local at="" flag="" w="" words="" cur="${COMP_WORDS[COMP_CWORD]}" all=""
	local -a where=()
	for w in "${COMP_WORDS[@]:1:$((COMP_CWORD-1))}"; do
		if [[ $w == "=" ]]; then
			continue
		elif [[ -n $flag ]]; then
			if [[ $flag == --dir ]]; then where=(--dir "$w"); fi
			flag=""
		elif _futago_values "$w" >/dev/null; then
			flag="$w"
		elif _futago_words "${at:+$at }$w" >/dev/null; then
			at="${at:+$at }$w"
		fi
	done
	if [[ $cur == "=" ]]; then cur=""; fi
	if [[ -n $flag ]]; then words=$(_futago_values "$flag"); else words=$(_futago_words "$at"); fi
	for w in $(echo "$words"); do
		if [[ $w != @* ]]; then
			all="$all $w"
		elif [[ $cur != -* ]]; then
			all="$all $("${COMP_WORDS[0]}" "${where[@]}" complete-names "${w#@}" 2>/dev/null)"
		fi
	done
	COMPREPLY=($(compgen -W "$all" -- "$cur"))
}
complete -o default -F _futago futago
`)
	return b.String()
}

// fish makes the same of fish's own commands.
func (t *completions) fish() string {
	var b strings.Builder
	b.WriteString("function __futago_at\n\tset -l path\n\tset -l skip 0\n\tfor w in (commandline -opc)[2..-1]\n\t\tif test $skip = 1\n\t\t\tset skip 0\n\t\t\tcontinue\n\t\tend\n\t\tswitch $w\n")
	var flags, paths []string
	for _, v := range t.values {
		flags = append(flags, "'"+v.flag+"'")
	}
	for _, p := range t.paths[1:] {
		paths = append(paths, "'"+p.path+"'")
	}
	fmt.Fprintf(&b, "\t\t\tcase %s\n\t\t\t\tset skip 1\n\t\t\tcase '*'\n\t\t\t\tif contains -- (string join ' ' $path $w) %s\n\t\t\t\t\tset -a path $w\n\t\t\t\tend\n\t\tend\n\tend\n",
		strings.Join(flags, " "), strings.Join(paths, " "))
	b.WriteString("\ttest \"$path\" = \"$argv[1]\"\nend\n")
	for _, p := range t.paths {
		for _, w := range p.words {
			if name, ok := strings.CutPrefix(w, "--"); ok {
				fmt.Fprintf(&b, "complete -c futago -n \"__futago_at '%s'\" -l %s%s\n", p.path, name, t.fishValue(w))
			} else {
				fmt.Fprintf(&b, "complete -c futago -n \"__futago_at '%s'\" -f -a '%s'\n", p.path, fishWords(w))
			}
		}
	}
	return b.String()
}

// fishValue says that a flag takes a value, and of which words.
func (t *completions) fishValue(flag string) string {
	for _, v := range t.values {
		switch {
		case v.flag != flag:
		case v.words == "":
			return " -r"
		default:
			return " -x -a '" + fishWords(v.words) + "'"
		}
	}
	return ""
}

// fishWords replaces each @collection with the command that lists it.
func fishWords(words string) string {
	list := strings.Fields(words)
	for i, w := range list {
		if collection, ok := strings.CutPrefix(w, "@"); ok {
			list[i] = "(futago complete-names " + collection + " 2>/dev/null)"
		}
	}
	return strings.Join(list, " ")
}

// namesCmd serves the completion scripts. In their lists of words, @ and a collection of the
// REST API stand for the names in it.
type namesCmd struct {
	Collection string `arg:"" help:"Such as nodes."`
}

// Run prints one name on each line.
func (c *namesCmd) Run(e *cli.Env) error {
	objects, err := cli.ObjectsIn(e, c.Collection)
	if err != nil {
		return err
	}
	return e.Print(objects, func(t *aligned.Writer) {
		for _, name := range cli.NamesOfObjects(objects) {
			cli.Row(t, name)
		}
	})
}

// collectEdit adds the kinds that follow futago edit, and their names.
func (t *completions) collectEdit(root *kong.Node) {
	at := slices.IndexFunc(t.paths, func(p pathWords) bool { return p.path == "edit" })
	for _, noun := range root.Children {
		if k := cli.KindNamed(noun.Name); k != nil && slices.ContainsFunc(noun.Children, func(n *kong.Node) bool { return n.Name == "edit" }) {
			t.paths[at].words = append(t.paths[at].words, noun.Name)
			t.paths = append(t.paths, pathWords{"edit " + noun.Name, []string{"@" + k.Describe().Plural}})
		}
	}
}
