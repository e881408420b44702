package alertfact

import "github.com/futago/futago/internal/fact"

// What channel-failing says about the renewal of a refresh token.
var (
	TokenNotRenewed = fact.Declare(fact.Kind{
		Code: "refresh-token-not-renewed", Params: "channel cause",
		English:  "the refresh token of channel {channel} cannot be renewed: {cause}",
		Japanese: "チャネル {channel} のリフレッシュトークンを更新できません: {cause}",
	})
	TokenRenewed = fact.Declare(fact.Kind{
		Code:     "refresh-token-renewed",
		English:  "the refresh token was renewed",
		Japanese: "リフレッシュトークンを更新しました",
	})
)
