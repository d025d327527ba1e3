"""The engines that run a release, and the images that they need."""
