package inputfact

import "github.com/futago/futago/internal/fact"

// TokensNeedChoice refuses to end a user's access while the user's API tokens would keep it unnoticed.
var TokensNeedChoice = fact.Declare(fact.Kind{
	Code: "tokens-need-choice", Params: "user tokens",
	English:        "{user} has created tokens that are still valid: {tokens}",
	Advice:         "add --revoke-tokens or --keep-tokens (in the API, revoke_tokens=true or keep_tokens=true)",
	Japanese:       "{user} が作成したトークンがまだ有効です: {tokens}",
	JapaneseAdvice: "--revoke-tokens または --keep-tokens を指定してください（API では revoke_tokens=true または keep_tokens=true）",
})
