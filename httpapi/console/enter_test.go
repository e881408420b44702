package console

import (
	"regexp"
	"slices"
	"strings"
	"testing"
)

// Enter must not choose among a form's actions, on any page.
func TestEnterPressesNoAction(t *testing.T) {
	guarded := 0
	for _, name := range slices.Concat(templateNames()) {
		for _, form := range regexp.MustCompile(`(?s)(<form[^>]*>)(.*?)</form>`).FindAllStringSubmatch(source(name), -1) {
			signsIn := strings.Contains(form[1], `action="/sign-`)
			acts := strings.Contains(form[1], `method="post"`) && !signsIn || strings.Contains(form[1], "selection")
			if acts && !strings.HasPrefix(form[2], noDefault) {
				t.Errorf("%s.html: %s lacks the guard", name, form[1])
			} else if acts {
				guarded++
			}
		}
	}
	if guarded < 10 {
		t.Errorf("only %d forms were found", guarded)
	}
}

// A script that handles a form itself would lose what ui.submits guarantees.
func TestScriptsSubmitInOneWay(t *testing.T) {
	files, _ := staticFiles.ReadDir("static")
	own := regexp.MustCompile(`onsubmit|addEventListener\("submit"`)
	for _, file := range files {
		if file.Name() != "console.js" && own.Match(concatenate(staticFiles, "static", file.Name())) {
			t.Errorf("%s handles submit without ui.submits", file.Name())
		}
	}
}
