package compiled

import (
	"math/rand/v2"
	"strings"
	"testing"
	"unsafe"
)

func TestOutlineRulesOut(t *testing.T) {
	words := strings.Repeat("some words ", 300)
	for _, x := range []struct{ pattern, without, with string }{
		{`[\w ]{1,200}[=:]\d{3}[a-u]`, words + "=a", words + "=123a"},
		{`^[\pL\pN ]{1,200}$`, words + "!", "障害 1"},
		{`(?i)(error|fatal)\s+\d+`, words + "error x", words + "FATAL 1"},
		{`\S{300,}`, words + strings.Repeat("障", 299), words + strings.Repeat("障", 300)},
		{`(?i)\b([0-9a-f]{40})\b`, words, strings.Repeat("A1", 20) + " " + words},
		{`(障害|異常).*\d$`, "正常です 1", "異常です 1"},
		{`\w+\s` + strings.Repeat("long", 30), words + "long", words + strings.Repeat("long", 30)},
	} {
		if o := mustCompile(t, x.pattern).outline(); !o.rulesOut(x.without) || o.rulesOut(x.with) {
			t.Errorf("%s: rules out a text without a match: %t, with one: %t", x.pattern, o.rulesOut(x.without), o.rulesOut(x.with))
		}
	}
	if size := unsafe.Sizeof(outline{}); size > outlineBytes {
		t.Errorf("an outline has %d bytes", size)
	}
}

func TestRuledOutSearchIsNeverSkipped(t *testing.T) {
	p, text := mustCompile(t, `[\w ]{1,200}[=:]\d`), strings.Repeat("some words ", 3000)
	var a Allowance
	a.Event(func() {
		for i := range 100 {
			a.Find(strings.Repeat("r", i), p, text)
		}
	})
	if skipped := a.TakeSkipped(); len(skipped) > 0 {
		t.Errorf("%d searches were skipped", len(skipped))
	}
}

func TestOutlinesOfAnEventAreLimited(t *testing.T) {
	p, text := mustCompile(t, `[\w ]{1,200}[=:]\d`), "some words"
	e := prefilter{outlined: maxOutlined - int64(len(text))}
	if within, beyond := e.rulesOut(p, text), e.rulesOut(p, text); !within || beyond {
		t.Errorf("ruled out within the limit: %t, beyond it: %t", within, beyond)
	}
}

func keepsMatch(t *testing.T, p *Pattern, text string) {
	t.Helper()
	if p.outline().rulesOut(text) && p.MatchString(text) {
		t.Fatalf("the outline of %s rules out %q, which matches", p, text)
	}
}

func TestOutlineKeepsRandomMatches(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	join := func(most int, parts ...string) (s string) {
		for range random.IntN(most) {
			s += parts[random.IntN(len(parts))]
		}
		return s
	}
	parts := strings.Fields(`a k K é 障 . \w \W [^a] [é-障] \x{fffd} \n ^ $ \b \B \z ( ) (a|$) (^|k) | * + ? *? {2} {0} {0,3} (?i) (?m) (?s)`)
	parts = append(parts, "("+strings.Repeat("[ab]?k?", 35)+")")
	for range 10_000 {
		if p, err := Regexp(join(10, parts...)); err == nil {
			for range 30 {
				keepsMatch(t, p, join(7, "a", "k", "K", "\u212a", "é", "É", "障", " ", "\n", "\xff"))
			}
		}
	}
}

func TestRequiredRunKeepsEveryMatch(t *testing.T) {
	for class := range strings.FieldsSeq(`\S \W [^a] [é-障] (?i:[j-k]) [Kk] .`) {
		for form := range strings.FieldsSeq(`X{8} (X{8,9})+ (X{9})?a (X{9})*a (X{9}){0,2}a X{9}|a X{0,9}a (X{8}a){2} X{8}[ab]{9}`) {
			p := mustCompile(t, strings.ReplaceAll(form, "X", class))
			for _, c := range []string{"a", "K", "\u212a", "障", " ", "\xff"} {
				for n := range 11 {
					text := strings.Repeat(c, n)
					for _, rest := range []string{"", "a", "a" + text + "a", "aaaaaaaaa"} {
						keepsMatch(t, p, text+rest)
					}
				}
			}
		}
	}
}

func FuzzOutlineKeepsEveryMatch(f *testing.F) {
	f.Add(`(?i)^K{0,90}(?:b{0}|\bc{2,}?){1,30}$`, "kcc")
	f.Add(`(?ms)^.{0,200}x{0}$`, "\xff\n")
	f.Add(`(?P<n>a*){99}`, "")
	f.Fuzz(func(t *testing.T, pattern, text string) {
		if Check(pattern) != nil {
			return
		}
		if p, err := Regexp(pattern); err == nil {
			keepsMatch(t, p, text)
		}
	})
}

func BenchmarkLineWithoutMatch(b *testing.B) {
	p, err := Regexp(`(?i)\w+ (error|warning)[=:]\d{1,3}`)
	if err != nil {
		b.Fatal(err)
	}
	text := strings.Repeat("some words ", 300)
	for name, search := range map[string]func(string) bool{"outline": p.outline().rulesOut, "regexp": p.MatchString} {
		b.Run(name, func(b *testing.B) {
			b.SetBytes(int64(len(text)))
			for b.Loop() {
				search(text)
			}
		})
	}
}
