package console

import (
	"cmp"
	"encoding/json"
	"net/http"

	"github.com/futago/futago/internal/fact"
	ja "github.com/futago/futago/internal/fact/japanese"
	"github.com/futago/futago/internal/futago"
)

// Limits of one request to translate.
const (
	maxTranslateBytes = 256 << 10
	maxTranslateTexts = 100
)

// managerText is what a script has got from the API: an error, a warning or the result of a check.
type managerText struct {
	Text string       `json:"text"`
	Fact *futago.Fact `json:"fact"`
}

// translatePart returns a list of a manager's texts in Japanese, so that scripts need no translator.
func (*console) translatePart(w http.ResponseWriter, r *http.Request, _ Caller) error {
	var texts []managerText
	err := json.NewDecoder(http.MaxBytesReader(w, r.Body, maxTranslateBytes)).Decode(&texts)
	if err != nil || len(texts) > maxTranslateTexts {
		return futago.Errorf(futago.CodeInvalid, "the body must be a list of at most %d texts and %d bytes", maxTranslateTexts, maxTranslateBytes)
	}
	translations := make([]string, len(texts))
	for i, t := range texts {
		translations[i] = ja.Beside(t.Text, cmp.Or(t.Fact, fact.Sentence(t.Text)))
	}
	return writeJSON(w, translations)
}
