package wincmd

import (
	"slices"
	"strings"
	"testing"
	"unicode/utf8"
)

// bound replaces each § by a variable, and returns the line after cmd.exe's expansion.
func bound(line, value string) (string, error) {
	env := map[string]string{"FUTAGO_VAR_V": value}
	line, err := Bind(strings.ReplaceAll(line, "§", Reference("FUTAGO_VAR_V")), env)
	pairs := []string{"${env:FUTAGO_ARG_", "${"}
	for name, value := range env {
		pairs = append(pairs, "%"+name+"%", value)
	}
	return strings.NewReplacer(pairs...).Replace(line), err
}

func TestBind(t *testing.T) {
	for _, c := range [][3]string{
		{`x § y`, `a & %OS%`, `x "a & %OS%" y`},
		{`x "-§-"`, `a b`, `x "-a b-"`},
		{`x C:\in\§.txt`, `a b`, `x C:\in"\a b".txt`},
		{`x "p"§§"q"`, `a b`, `x "pa ba bq"`},
		{`x § "§z"`, `a b\`, `x "a b\\" "a b\z"`},
		{`x §`, ``, `x ""`},
		{`x.cmd §`, `a"&b`, `x.cmd "a""&b"`},
		{`x.exe §`, `a\"&b`, `x.exe "a\\"\^""&b"`},
		{`powershell -NoProfile -File x.ps1 -c §`, `a b`, `powershell -NoProfile -File x.ps1 -c "a b"`},
		{`pwsh x.ps1 §`, `a b`, `pwsh x.ps1 "a b"`},
		{`cd § && PowerShell.exe -c "dir -File § | x" >§`, `a;b`, `cd "a;b" && PowerShell.exe -c "dir -File ${2} | x" >"a;b"`},
		{`powershell x §.txt`, "a\nb", "powershell x ${1}`.txt"},
		{`powershell x 'a' 'it''s § §' 'b' §`, `a'b`, `powershell x 'a' ('it''s '+${1}+(' '+${2}+'')) 'b' ${3}`},
		{`powershell "x \"it's §\""`, `$(a)`, `powershell "x \"it's ${1}\""`},
	} {
		if got, err := bound(c[0], c[1]); err != nil || got != c[2] {
			t.Errorf("%s: got %s, %v; want %s", c[0], got, err, c[2])
		}
	}
	for line, value := range map[string]string{"x §": "a\nb", "x ^§": "a b", "call x §": "%a%", "echo § | x": "%a%", "y §": strings.Repeat("😀", 4100)} {
		if got, err := bound(line, value); err == nil {
			t.Errorf("%s was accepted as %.40s", line, got)
		}
	}
}

func FuzzBind(f *testing.F) {
	f.Add(`powershell '§`, `"&a\"|^"`)
	f.Fuzz(func(t *testing.T, other, value string) {
		_, _ = bound(other, value)
		for _, line := range []string{`x § "§"`, `x.exe \§"§"§`} {
			got, _ := bound(line, value)
			if command, quoted, escaped := position(got); command != got || quoted || escaped {
				t.Errorf("the value changes the structure of %s", got)
			}
		}
	})
}

func decoded(codePage int, raw string, size int) string {
	d, out := NewDecoder(codePage, true), []byte{}
	for part := range slices.Chunk([]byte(raw), size) {
		out = append(out, d.Next(part, false)...)
	}
	return string(append(out, d.Next(nil, true)...))
}

const serialised = "#< CLIXML\r\nnative <b>\n" + `<Objs Version="1.1.0.1"><Obj S="progress"><MS><Obj N="x"><S N="a">no</S></Obj>no</MS></Obj>` +
	`<S S="Error">a &lt; _x005F_x0041_ _xD83D__xDE00__x000A_</S><S S="warning">w</S></Objs>end`

func TestDecoder(t *testing.T) {
	for _, c := range []struct {
		page      int
		raw, want string
	}{
		{932, "a\x95\x5c\x87\x40\r\n表\n\x95", "a表①\r\n表\n\uFFFD"},
		{949, "\xc7\xd1\x8c\x63", "한똠"},
		{932, "\xb1" + strings.Repeat("\x95\x5c", 3000), "ｱ" + strings.Repeat("表", 3000)},
		{932, strings.Repeat("表", 3000), strings.Repeat("表", 3000)},
		{65001, "\xff <Obj a> #", "\xff <Obj a> #"},
		{437, serialised, "native <b>\na < _x0041_ 😀\nWARNING: w\r\nend"},
		{437, "#< CLIXML\n<S S=\"Error\">cut", `<S S="Error">cut`},
	} {
		for _, size := range []int{1, 2, 3, 7, 5000} {
			if got := decoded(c.page, c.raw, size); got != c.want {
				t.Errorf("in parts of %d: got %.80q, want %.80q", size, got, c.want)
			}
		}
	}
}

func FuzzDecoder(f *testing.F) {
	f.Add(serialised + "\x95\x5c")
	f.Fuzz(func(t *testing.T, raw string) {
		if whole, split := decoded(932, raw, maxHeld), decoded(932, raw, 1); !utf8.ValidString(split) || len(raw) < maxHeld && whole != split {
			t.Errorf("%q, but %q when split", whole, split)
		}
	})
}

func TestScript(t *testing.T) {
	for _, c := range [][3]string{
		{"", "\ufeff表\n\r\n", " .cmd \x95\x5c\r\n\r\n"},
		{"", "chcp 65001\n表", " .cmd chcp 65001\r\n表"},
		{"pwsh -ExecutionPolicy Bypass", "表\n", "pwsh -ExecutionPolicy Bypass -File .ps1 \ufeff表\n"},
		{"powershell -f", "\x95\x5c", "powershell -f .ps1 \x95\x5c"},
		{"powershell wrapper.ps1", "x", "powershell wrapper.ps1 .ps1 \ufeffx"},
		{"python", "表\n", "python  表\n"},
	} {
		suffix, content := Script(c[0], c[1], 932)
		if got := Interpreter(c[0]) + " " + suffix + " " + content; got != c[2] {
			t.Errorf("got %q, want %q", got, c[2])
		}
	}
}
