package source_test

import _ "seikan/engine/connector/jdbc" // for the tests that find the connector in the registry
