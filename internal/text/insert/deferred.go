package insert

import (
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/text/lazy"
)

var (
	sealed   = lazy.MustCompile(`^\{\{` + futago.SealedPrefix + `[A-Za-z0-9+/]+\}\}$`)
	deferred = lazy.MustCompile(`\{\{(\w+):(\{\{` + futago.SealedPrefix + `[A-Za-z0-9+/]+\}\})\}\}`)
)

// EncodeOrDefer is [Encoding.Encode] for a value that may be a sealed secret. That gets a mark for [Complete].
func EncodeOrDefer(e Encoding, value string) string {
	if e != AsIs && sealed.MatchString(value) {
		return "{{" + string(e) + ":" + value + "}}"
	}
	return e.Encode(value)
}

// Complete encodes the marked secrets within the strings of a JSON document. open returns the value of one.
func Complete(doc []byte, open func(sealed string) string) []byte {
	return deferred().ReplaceAllFunc(doc, func(mark []byte) []byte {
		m := deferred().FindSubmatch(mark)
		return []byte(InString.Encode(Encoding(m[1]).Encode(open(string(m[2])))))
	})
}
