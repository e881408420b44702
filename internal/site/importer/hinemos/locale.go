package hinemos

import (
	"slices"
	"strings"
)

func hasJapanese(text string) bool {
	return strings.ContainsFunc(text, func(r rune) bool { return r >= 0x3000 })
}

func (e *element) hasJapanese() bool {
	return hasJapanese(e.text) || slices.ContainsFunc(e.children, (*element).hasJapanese)
}

// japanese reports whether Hinemos words its notifications in Japanese. Without the property
// notify.locale it uses its host's language, which only the export's texts suggest.
func (c *converter) japanese(variable string) bool {
	if locale := c.property("notify.locale"); locale != "" {
		return strings.EqualFold(locale, "ja")
	}
	if c.exportLanguage == "" {
		c.exportLanguage = "English"
		for _, d := range c.export.documents {
			if d.root.hasJapanese() {
				c.exportLanguage = "Japanese"
			}
		}
	}
	c.approximate("#[%s] is in %s like the export's texts, because the property notify.locale is not set", variable, c.exportLanguage)
	return c.exportLanguage == "Japanese"
}
