package snmptrap

import (
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/futago/futago/internal/text/charset"
)

// likelyText accepts a value that reads as text although it has a few odd bytes or the
// length of an address. name is "" for binary data.
func likelyText(b []byte, setting string) (text, name string) {
	if len(b) <= 6 {
		return "", ""
	}
	name = charset.Detect(b, setting)
	text = charset.DecodeAs(b, name)
	var all, plain, japanese, kana, odd int
	for _, r := range text {
		all++
		switch {
		case r == utf8.RuneError || !unicode.IsGraphic(r) && !unicode.IsSpace(r):
			odd++
		case r < utf8.RuneSelf || name == charset.UTF8 || name == setting:
			plain++
		case 'ぁ' <= r && r <= 'ー':
			kana++
		case unicode.Is(unicode.Han, r):
			japanese++
		}
	}
	// Random bytes often decode to some kanji, but rarely to kana or to nothing but kanji.
	if kana >= 2 || japanese >= 6 && japanese+kana+odd == all {
		plain += kana + japanese
	}
	short := len(b) == 8 && name != charset.UTF8 && !strings.Contains(text, " ") && kana < 2
	if odd > 1+all/8 || plain*6 < all*5 || short {
		return "", ""
	}
	return strings.ReplaceAll(text, "\x00", "␀"), name
}
