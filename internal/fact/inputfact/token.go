package inputfact

import "github.com/futago/futago/internal/fact"

// TokenNameTaken is the warning about an earlier API token with a new one's name.
var TokenNameTaken = fact.Declare(fact.Kind{
	Code: "token-name-taken", Params: "token id",
	English:  "another API token is named {token}, and stays valid until futago token remove {id}",
	Japanese: "{token} という名前の API トークンは他にもあり、futago token remove {id} を実行するまで有効です",
})

// MoreTokensNamed follows the first few of those warnings.
var MoreTokensNamed = fact.Declare(fact.Kind{
	Code: "more-tokens-named", Params: "token",
	English:  "more API tokens are named {token}; futago token list lists them",
	Japanese: "{token} という名前の API トークンは他にもあります。futago token list で一覧できます",
})

// TokenRoleDiffers refuses to take an existing API token for one with another role.
var TokenRoleDiffers = fact.Declare(fact.Kind{
	Code: "token-role-differs", Params: "name role",
	English:        "token {name} exists with the role {role}, and a token cannot be changed",
	Advice:         "remove it first, or choose another name",
	Japanese:       "トークン {name} はロール {role} ですでに存在し、トークンは変更できません",
	JapaneseAdvice: "先に削除するか、別の名前を指定してください",
})
