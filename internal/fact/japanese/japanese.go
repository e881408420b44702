// Package japanese is the one translator of what managers say: for pages, API errors and channels.
//
// A fact is translated by its code. A text without a fact, such as most errors, is matched
// clause by clause against messages.tsv. Arguments and the output of other programs stay as they are.
package japanese

import (
	"github.com/futago/futago"
	"github.com/futago/futago/internal/fact"
)

// Language renders facts in Japanese.
var Language = &fact.Language{
	Texts:    func(k *fact.Kind) (string, string) { return k.Japanese, k.JapaneseAdvice },
	Sentence: Sentence,
	Member: func(m futago.MemberID) string {
		if m == futago.MemberW {
			return "第三のメンバー w"
		}
		return "マネージャー " + string(m)
	},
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
// Never give it the text of a user, a plugin or a script.
func Sentence(text string) string { return clauses().translate(text) }
