// Command terraform-provider-futago is Futago's provider for OpenTofu and Terraform.
package main

import (
	"context"
	"log"

	"github.com/hashicorp/terraform-plugin-framework/providerserver"

	"github.com/futago/futago/packaging/terraform/internal/provider"
)

// version is set by the build.
var version = "dev"

func main() {
	options := providerserver.ServeOpts{Address: "terraform.local/futago/futago"}
	if err := providerserver.Serve(context.Background(), provider.New(version), options); err != nil {
		log.Fatal(err)
	}
}
