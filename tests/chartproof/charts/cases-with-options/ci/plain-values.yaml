kept: ci
