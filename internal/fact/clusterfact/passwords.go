package clusterfact

import "github.com/futago/futago/internal/fact"

// PasswordsInCommands names stored objects that could not be written now.
var PasswordsInCommands = fact.Declare(fact.Kind{
	Code: "passwords-in-commands", Params: "objects",
	English:        "a command has a password that is not sealed, in {objects}",
	Advice:         "change the password, and move it to env",
	Japanese:       "{objects} のコマンドに、暗号化されていないパスワードがあります",
	JapaneseAdvice: "パスワードを変更し、env に移してください",
})
