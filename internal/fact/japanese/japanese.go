// Package japanese is the one translator of what managers say: for pages, API errors and channels.
//
// A fact is translated by its code. A text without a fact, such as most errors, is matched
// clause by clause against messages.tsv. Arguments and the output of other programs stay as they are.
package japanese

import (
	"golang.org/x/text/language"

	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/futago"
)

// Language renders facts in Japanese.
var Language = &fact.Language{
	Texts:    func(k *fact.Kind) (string, string) { return k.Japanese, k.JapaneseAdvice },
	Brief:    func(k *fact.Kind) string { return k.JapaneseBrief },
	Sentence: Sentence,
	Member: func(m futago.MemberID) string {
		if m == futago.MemberW {
			return "第三のメンバー w"
		}
		return "マネージャー " + string(m)
	},
	See:       func(command string) string { return command + " で確認してください" },
	Comma:     "、",
	Semicolon: "。",
}

// Beside translates the fact beside an English text. Without one that it knows, it returns the text.
func Beside(english string, f *futago.Fact) string {
	if !fact.Known(f) {
		return english
	}
	return Language.Text(f)
}

// Sentence translates each clause that it knows in one of Futago's own texts.
// Another program's text may occur in it only after a clause that messages.tsv marks as quoting.
func Sentence(text string) string { return clauses().translate(text) }

// Choose returns the first of "ja" and "en" that an Accept-Language header asks for, or "" for neither.
func Choose(acceptLanguage string) string {
	const maxHeader = 200                                                                            // bytes
	tags, _, _ := language.ParseAcceptLanguage(acceptLanguage[:min(len(acceptLanguage), maxHeader)]) // else neither
	for _, tag := range tags {
		base, _ := tag.Base()
		if base.String() == "ja" || base.String() == "en" {
			return base.String()
		}
	}
	return ""
}
