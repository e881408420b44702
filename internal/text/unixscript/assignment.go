package unixscript

import "strings"

// plainCharacters need no quotes in a shell.
const plainCharacters = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_-.,/:=@+"

// Assignment returns the argument of a flag such as --set, as it is typed in a shell.
func Assignment(name, value string) string {
	return Word(name + "=" + strings.ReplaceAll(value, ";", `\;`))
}

// Word is [Quote], but leaves a word as it is if it needs no quotes.
func Word(word string) string {
	if word != "" && strings.Trim(word, plainCharacters) == "" {
		return word
	}
	return Quote(word)
}
